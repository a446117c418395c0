import { count } from '../../base/counted.ts';
import { formatFlags } from '../../base/format-command.ts';
import { formatRoughBytes, formatRows, roughly } from '../../base/full-size.ts';
import { formatSize } from '../../base/size.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { UsageError } from '../../base/usage-error.ts';
import { span } from '../../base/virtual-time.ts';
import { capabilitiesOf, ledgerOptions } from '../../cases/index.ts';
import { loadedRows } from '../../cases/ledger/ledger-options.ts';
import { formatDuration } from '../settings/duration.ts';
import type { RunOptions } from '../settings/options.ts';
import { sizeFactorOf } from '../settings/production-sizes.ts';
import { targetOf } from '../settings/target.ts';
import { memoryForRun } from './resources.ts';

/** The CPU time that a simulated row adds to a short run, on the machine of the benchmarks. */
const SIMULATED_ROW_US = 30;

/** What the table of `--rows` will cost; undefined without that setting. */
export function describeCost(options: RunOptions): string | undefined {
  const { caseOverrides, scaleDenominator } = options;
  if (caseOverrides.rows === undefined) return undefined;
  const { isSimulated, rowBytes } = targetOf(options);
  const loaded = loadedRows(ledgerOptions(options));
  const memory = formatRoughBytes(loaded * rowBytes);
  const rows = `${formatRows(loaded * scaleDenominator)} rows`;
  if (!isSimulated) return `${rows} will be inserted, and checking them takes about ${memory}`;
  const model = scaleDenominator > 1 ? ` are ${count(loaded)} at scale 1/${scaleDenominator}` : '';
  const time = span(Math.max(SECOND_US, roughly(loaded * SIMULATED_ROW_US)));
  return `${rows}${model}; loading and checking them takes about ${time} and ${memory}`;
}

/** The memory for the table that the user has sized; 0 for any other. */
export function tableBytes(options: RunOptions): number {
  const { ledgerAgeUs, rows, accounts } = options.caseOverrides;
  if (!capabilitiesOf(options.case).verifiesTransfers || !(ledgerAgeUs || rows || accounts))
    return 0;
  return loadedRows(ledgerOptions(options)) * targetOf(options).rowBytes;
}

/** Throws a `UsageError` for a ledger whose table the run could not hold. */
export function rejectOversizedLedger(options: RunOptions, freeBytes?: number): void {
  const bytes = tableBytes(options);
  if (bytes === 0) return;
  const loaded = loadedRows(ledgerOptions(options));
  const { rowBytes } = targetOf(options);
  const roomBytes = freeBytes ?? memoryForRun();
  if (bytes <= roomBytes) return;
  const [setting, advice] = adviceFor(options, Math.floor(roomBytes / rowBytes));
  throw new UsageError(
    `${setting}: ${count(loaded)} rows need about ${formatSize(bytes)} of memory, ` +
      `and a run can use ${formatSize(roomBytes)}: ${advice}`,
  );
}

/** The setting that makes the table too large, and what to type instead. */
function adviceFor(options: RunOptions, mostRows: number): [setting: string, advice: string] {
  const { ledgerAgeUs = 0, rows, accounts } = options.caseOverrides;
  const ledger = ledgerOptions(options);
  const youngRows = loadedRows({ ...ledger, ledgerAgeUs: 0 });
  if (youngRows <= mostRows) {
    const share = (mostRows - youngRows) / (loadedRows(ledger) - youngRows);
    const minutes = Math.floor((share * ledgerAgeUs) / 60e6);
    const most = formatFlags({ 'ledger-age': { us: minutes * 60e6 } });
    const advice = minutes > 0 ? `use at most ${most}` : 'use a smaller table';
    return [`--ledger-age=${formatDuration(ledgerAgeUs)}`, advice];
  }
  if (rows !== undefined) {
    const most = formatFlags({ rows: mostRows * sizeFactorOf(options) });
    return [`--rows=${rows}`, `use at most ${most}`];
  }
  const advice = targetOf(options).isSimulated
    ? `add ${formatFlags({ rows: accounts ?? youngRows })} to run a scale model of this table`
    : `use at most ${formatFlags({ accounts: mostRows })}`;
  return [`--accounts=${ledger.accounts}`, advice];
}
