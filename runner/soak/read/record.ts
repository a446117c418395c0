/** The reader of `soak.json`. */
import { UsageError } from '../../../base/usage-error.ts';
import { FileFormat } from '../../store/file-format.ts';
import { soakRecordToFormat2 } from '../../store/upgrade/soak.ts';
import type { SoakRecord } from '../folder/soak-record.ts';

export const RECORD_FORMAT = new FileFormat<SoakRecord>({ 2: soakRecordToFormat2 });

/** Throws a `UsageError` if the file is damaged, or is not that of a soak. */
export function readSoakRecord(path: string): SoakRecord {
  const record = RECORD_FORMAT.read(path);
  if (record.schema === 'wavetank.soak-record/1') return record;
  throw new UsageError(`${path}: schema ${String(record.schema)}, expected wavetank.soak-record/1`);
}
