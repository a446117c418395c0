/**
 * Sizes the ledger for a cluster whose servers share one machine. An overloaded cluster tests
 * little: its transfers queue, and its verifications time out.
 */

import { count } from '../../../base/counted.ts';
import { formatFlags } from '../../../base/format-command.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { LEDGER_PRESETS } from '../../../cases/ledger/ledger-options.ts';
import { isFitted } from '../../../runner/settings/defaults.ts';
import type { RunOptions } from '../../../runner/settings/options.ts';
import { SETTINGS } from '../../../runner/settings/settings.ts';
import type { ClusterCapacity } from './measure-capacity.ts';

/** The rest is for verifications, faults, and commits that span regions. */
const TRANSFER_SHARE = 1 / 6;
const LOAD_SECONDS = 20;
/** The time of a verification on the idle cluster, at the start and at the end of the run. */
const VERIFICATION_SECONDS = { first: 0.1, last: 10 };
/** Each client starts a transfer this often, so that one delayed commit does not lower the rate. */
const PERIOD_SECONDS = 2;
const ROWS_PER_TRANSFER = 2;

export type LedgerLoad = Readonly<
  Record<'accounts' | 'concurrency' | 'transfersPerSecond', number>
>;

/** With fewer accounts the verification has too few chunks to spill. */
const LEAST: LedgerLoad = { accounts: 2000, concurrency: 16, transfersPerSecond: 1 };
const FULL_SIZE = { ...LEDGER_PRESETS.oom(1), transfersPerSecond: Infinity };

/** Whether the options leave a part of the ledger's load to be chosen. */
export function needsFitting(options: RunOptions): boolean {
  return isFitted(options) && Object.keys(LEAST).some((name) => !(name in options.caseOverrides));
}

/** Explicit settings stay. Only the rate may exceed that of TiDB issue 32624. */
export function fittedLoad(capacity: ClusterCapacity, options: RunOptions): LedgerLoad {
  const { caseOverrides } = options;
  const choose = (name: keyof LedgerLoad, ...limits: number[]): number => {
    const most = Math.min(FULL_SIZE[name], ...limits.map(rounded));
    return caseOverrides[name] ?? Math.max(LEAST[name], most);
  };
  const { insertedRows, verifiedRows, transfers } = capacity;
  const transfersPerSecond = choose(
    'transfersPerSecond',
    transfers * TRANSFER_SHARE,
    highestRate(capacity, options),
  );
  return {
    accounts: choose(
      'accounts',
      insertedRows * LOAD_SECONDS,
      verifiedRows * VERIFICATION_SECONDS.first,
    ),
    concurrency: choose('concurrency', transfersPerSecond * PERIOD_SECONDS),
    transfersPerSecond,
  };
}

/** At a higher rate, the table could not be verified in time at the end of the run. */
export function highestRate(
  { verifiedRows }: ClusterCapacity,
  { caseOverrides: { ledgerAgeUs = 0 }, runTimeUs }: RunOptions,
): number {
  const transfers = (verifiedRows * VERIFICATION_SECONDS.last) / ROWS_PER_TRANSFER;
  return rounded(transfers / ((runTimeUs + ledgerAgeUs) / SECOND_US));
}

export function describeLoad(
  { transfers, verifiedRows }: ClusterCapacity,
  load: LedgerLoad,
): string[] {
  const flags = Object.entries(load).map(([name, value]) =>
    formatFlags({ [SETTINGS[name as keyof LedgerLoad].flag]: value }),
  );
  return [
    `this cluster commits ${count(rounded(transfers))} transfers or verifies ${count(rounded(verifiedRows))} rows per second`,
    `using ${flags.join(' ')}`,
  ];
}

/** An integer with two significant digits. */
function rounded(value: number): number {
  return Math.round(Number(value.toPrecision(2)));
}
