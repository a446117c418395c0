import { count } from '../../base/counted.ts';
import { formatFlags } from '../../base/format-command.ts';
import { formatSize } from '../../base/size.ts';
import { UsageError } from '../../base/usage-error.ts';
import { ledgerOptions } from '../../cases/index.ts';
import { loadedRows } from '../../cases/ledger/ledger-options.ts';
import { formatDuration } from '../settings/duration.ts';
import type { RunOptions } from '../settings/options.ts';
import { targetOf } from '../settings/target.ts';
import { memoryForRun } from './resources.ts';

/** Throws a `UsageError` for a `--ledger-age` whose table the run could not hold. */
export function rejectOversizedLedger(options: RunOptions, freeBytes?: number): void {
  const { ledgerAgeUs } = options.caseOverrides;
  if (!ledgerAgeUs) return;
  const ledger = ledgerOptions(options);
  const rows = loadedRows(ledger);
  const { rowBytes } = targetOf(options);
  const roomBytes = freeBytes ?? memoryForRun();
  if (rows * rowBytes <= roomBytes) return;
  const share = (roomBytes / rowBytes - ledger.accounts) / (rows - ledger.accounts);
  const minutes = Math.floor((share * ledgerAgeUs) / 60e6);
  const advice =
    minutes > 0
      ? `at most ${formatFlags({ 'ledger-age': { us: minutes * 60e6 } })}`
      : 'a smaller table';
  throw new UsageError(
    `--ledger-age=${formatDuration(ledgerAgeUs)}: ${count(rows)} rows need about ` +
      `${formatSize(rows * rowBytes)} of memory, and a run can use ${formatSize(roomBytes)}: use ${advice}`,
  );
}
