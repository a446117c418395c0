/** The reader of `run.json`. */
import { UsageError } from '../../../base/usage-error.ts';
import type { Versions } from '../../../reports/model/run-report.ts';
import type { RunSummary } from '../../../reports/model/run-summary.ts';
import type { RunOptions } from '../../settings/options.ts';
import { FileFormat, readJson } from '../file-format.ts';
import { recordToFormat2, recordToFormat3 } from '../upgrade/record.ts';

/** Content of `run.json`: enough to repeat the run, and its result. */
export interface RunRecord {
  readonly schema: 'wavetank.record/1';
  /** The name of the folder in which it was written; absent before 0.11.0. */
  readonly folder?: string;
  /** ISO 8601, wall time. */
  readonly startedAt: string;
  readonly versions: Versions;
  readonly platform: string;
  readonly options: RunOptions;
  /** The format of the history's lines. Other tools read those, so they carry no number. */
  readonly historyFormat: number;
  /** The working directory, relative to this folder, if it is known. */
  readonly project?: string;
  /** Absent during the run, and permanently if the process was killed: see `run-status.ts`. */
  readonly summary?: RunSummary;
  /** The history on disk ends before the run did. */
  readonly partialHistory?: true;
}

export const RECORD: FileFormat<RunRecord> = new FileFormat({
  2: recordToFormat2,
  3: recordToFormat3,
});

/** Throws a `UsageError` if the file is damaged, or is not one of ours. */
export function readRecord(path: string): RunRecord {
  const json = readJson(path);
  const { schema } = (json ?? {}) as Partial<RunRecord>;
  if (schema !== 'wavetank.record/1')
    throw new UsageError(`${path}: schema ${String(schema)}, expected wavetank.record/1`);
  return RECORD.upgrade(json, path);
}
