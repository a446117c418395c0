import { SECOND_US } from '../../base/time-units.ts';
import type { SearchKind } from '../memory/search-profile.ts';
import type { TxnStyle } from '../shared/styles/index.ts';
import type { TxnMode } from '../shared/txn-mode.ts';
import type { TableOptions } from '../shared/workload-table.ts';
import { formatMemoryMix, type MemoryMix } from './memory-mix.ts';

/** Replicas that may serve a verification: `tidb_replica_read`, or any replica for a stale read. */
export const VERIFY_FROM = ['leader', 'follower', 'leader-and-follower', 'stale'] as const;

export type VerifyFrom = (typeof VERIFY_FROM)[number];

/** Options that tipocket also has keep its meaning and default. */
export interface LedgerOptions extends TableOptions {
  /** Accounts `acc1` to `accN`; at least 2. */
  readonly accounts: number;
  /** The table starts with this many rows, before those of its age; undefined: one per account. */
  readonly rows: number | undefined;
  /** The table starts with the transfers of this much time, in µs. */
  readonly ledgerAgeUs: number;
  /** Number of clients that run transfers. */
  readonly concurrency: number;
  /** Pause between the end of one verification and the start of the next, in µs. */
  readonly intervalUs: number;
  /** Whether a verification that a memory limit ends fails the run. */
  readonly onCancel: 'continue' | 'fail';
  /** Value of the global `tidb_txn_mode`. */
  readonly txnMode: TxnMode;
  readonly txnStyles: readonly TxnStyle[];
  /** Which replicas verifications read; `stale` reads a snapshot from a few seconds ago. */
  readonly verifyFrom: VerifyFrom;
  /** Arrival rate over all workers; undefined: unpaced. */
  readonly transfersPerSecond: number | undefined;
  /** Number of paced workers that start their transfers together in a simulation; default 1. */
  readonly together?: number;
  /** Maximum think time before a statement, in µs. */
  readonly thinkUs: number;
  /** Query weights of the three readers that run alongside the workers; undefined: no readers. */
  readonly memoryMix: MemoryMix | undefined;
  /** Whether the quota probe runs. The runner chooses the default by the TiDB version. */
  readonly quotaProbe: 'on' | 'off';
  /** Whether a client takes a node to its memory limit from time to time. */
  readonly serverLimitProbe: 'on' | 'off';
  /** No setting has this: a benchmark uses it to run tipocket's statements alone. */
  readonly omitsRecentReads?: true;
  /** The statements with which the probe searches. */
  readonly search: SearchKind;
  /**
   * `first`: all connect to TiDB node 0, as in tipocket, where one server carries the whole load.
   * `spread`: client i starts at node i, and goes to the next one when it loses its connection.
   */
  readonly connect: 'first' | 'spread';
  /** After the heal every client must succeed within this virtual time, in µs. */
  readonly livenessBoundUs: number;
  /**
   * A run in which no verification succeeds for longer than this is `unknown`; in µs. The checker
   * extends it for a large table.
   */
  readonly verificationBoundUs: number;
}

/** tipocket's defaults, and our bounds. */
export const LEDGER_DEFAULTS: LedgerOptions = {
  accounts: 1_000_000,
  rows: undefined,
  ledgerAgeUs: 0,
  concurrency: 200,
  intervalUs: 2 * SECOND_US,
  onCancel: 'continue',
  txnMode: 'pessimistic',
  txnStyles: [],
  primaryKey: 'default',
  tableFeatures: [],
  verifyFrom: 'leader',
  transfersPerSecond: undefined,
  thinkUs: 0,
  memoryMix: undefined,
  quotaProbe: 'off',
  serverLimitProbe: 'off',
  search: 'full',
  connect: 'spread',
  livenessBoundUs: 120 * SECOND_US,
  verificationBoundUs: 900 * SECOND_US,
};

/** The transfers of `--rows` and `--ledger-age`. A worker skips one that draws the same account twice. */
export function pastTransfers(options: LedgerOptions): number {
  const { ledgerAgeUs, transfersPerSecond = 0, accounts, rows = accounts } = options;
  const ofAge = (ledgerAgeUs / SECOND_US) * transfersPerSecond * (1 - 1 / accounts);
  return Math.round(Math.max(0, rows - accounts) / 2 + ofAge);
}

/** The size of the table when the run starts. */
export function loadedRows(options: LedgerOptions): number {
  return options.accounts + 2 * pastTransfers(options);
}

/** The options as printed in a report. */
export function ledgerSettings(options: LedgerOptions): readonly (readonly [string, string])[] {
  const { transfersPerSecond: rate, memoryMix } = options;
  return [
    ['accounts', String(options.accounts)],
    ['concurrency', String(options.concurrency)],
    ['interval', `${options.intervalUs / SECOND_US}s`],
    ['txn-mode', options.txnMode],
    ['txn-styles', options.txnStyles.join() || 'none'],
    ['primary-key', options.primaryKey],
    ['table-features', options.tableFeatures.join() || 'none'],
    ['verify-from', options.verifyFrom],
    ['transfers-per-second', rate === undefined ? 'unpaced' : String(rate)],
    ['think-time', `${options.thinkUs / SECOND_US}s`],
    ['memory-mix', memoryMix === undefined ? 'none' : formatMemoryMix(memoryMix)],
    ['quota-probe', options.quotaProbe],
    ...(options.serverLimitProbe === 'on' ? [['server-limit-probe', 'on'] as const] : []),
    ['connect', options.connect],
    ['liveness-bound', `${options.livenessBoundUs / SECOND_US}s`],
    ['verification-bound', `${options.verificationBoundUs / SECOND_US}s`],
  ];
}

/** Throws a RangeError that names the option and the expected value. */
export function validateLedgerOptions(options: LedgerOptions): void {
  atLeast('accounts', options.accounts, 2);
  atLeast('concurrency', options.concurrency, 1);
  atLeast('interval', options.intervalUs, 1);
  atLeast('liveness-bound', options.livenessBoundUs, 1);
  atLeast('verification-bound', options.verificationBoundUs, 1);
  const rate = options.transfersPerSecond;
  if (rate !== undefined && !(rate > 0)) {
    throw new RangeError(`transfers-per-second must be greater than 0, got ${rate}`);
  }
}

function atLeast(name: string, value: number, least: number): void {
  if (Number.isSafeInteger(value) && value >= least) return;
  throw new RangeError(`${name} must be an integer of at least ${least}, got ${value}`);
}

/**
 * Two ways to run the ledger. `oom` is a scale model of TiDB issue 32624: data, memory and quotas
 * are divided by N, so the quota is exceeded after the same time. `hot` has so few accounts that
 * transfers conflict constantly, and targets concurrency bugs.
 */
export type LedgerPreset = 'oom' | 'hot';

/** Number of accounts in issue 32624, estimated from its log. */
const OOM_ACCOUNTS = 1_200_000;
/** Transfers per second in issue 32624, estimated likewise. */
const OOM_TRANSFERS_PER_SECOND = 226;
/**
 * In issue 32624, 200 unpaced workers shared fsyncs, Raft messages and TSO requests. Evenly paced
 * workers would never be batched, so they start in groups.
 */
const OOM_TOGETHER = { atFullSize: 16, least: 4 };
/** Few enough accounts for transfers to conflict constantly. */
const HOT_ACCOUNTS = 100;

/** Default N of the scale 1/N for each preset. Contention does not depend on the scale. */
export const PRESET_SCALES: Readonly<Record<LedgerPreset, number>> = { oom: 64, hot: 1 };

/** The presets by name, each as a function of the scale 1/`denominator`. */
export const LEDGER_PRESETS: Readonly<
  Record<LedgerPreset, (denominator: number) => LedgerOptions>
> = {
  oom: (denominator) => ({
    ...LEDGER_DEFAULTS,
    // The table of the issue. A clustered one is aggregated as a stream, in far less memory.
    primaryKey: 'nonclustered',
    accounts: Math.max(2, Math.round(OOM_ACCOUNTS / denominator)),
    transfersPerSecond: OOM_TRANSFERS_PER_SECOND / denominator,
    together: Math.max(OOM_TOGETHER.least, OOM_TOGETHER.atFullSize / denominator),
  }),
  hot: () => ({ ...LEDGER_DEFAULTS, accounts: HOT_ACCOUNTS }),
};
