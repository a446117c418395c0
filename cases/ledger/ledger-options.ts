import { SECOND_US } from '../pacing.ts';
import { formatMemoryMix, type MemoryMix } from './memory-mix.ts';

/** How the table's primary key can be asked for. */
export const PRIMARY_KEYS = ['default', 'clustered', 'nonclustered'] as const;

export type PrimaryKey = (typeof PRIMARY_KEYS)[number];

/** Replicas that may answer a verification: `tidb_replica_read`, or any one for a stale read. */
export const VERIFY_FROM = ['leader', 'follower', 'leader-and-follower', 'stale'] as const;

export type VerifyFrom = (typeof VERIFY_FROM)[number];

/** Defaults and meaning are tipocket's where it has the option. */
export interface LedgerOptions {
  /** Accounts `acc1` to `accN`; at least 2. */
  readonly accounts: number;
  /** Workers that post. */
  readonly concurrency: number;
  /** Pause between the end of one verification and the start of the next, in µs. */
  readonly intervalUs: number;
  /** Value of the global `tidb_txn_mode`. */
  readonly txnMode: 'pessimistic' | 'optimistic';
  /**
   * Key of the stored rows: the primary key (`clustered`) or a hidden row id (`nonclustered`), as
   * CREATE TABLE says; `default` leaves it to the version.
   */
  readonly primaryKey: PrimaryKey;
  /** Which replicas verifications read; `stale`: as the ledger was a few seconds ago. */
  readonly verifyFrom: VerifyFrom;
  /** Arrival rate over all workers; undefined: each posts again as soon as it can. */
  readonly transfersPerSecond: number | undefined;
  /** Paced workers of a simulation that begin their postings together; 1 if not given. */
  readonly together?: number;
  /** Longest pause of a client before a statement, in µs. */
  readonly thinkUs: number;
  /** Queries of the three readers that run beside the workers; undefined: there are no readers. */
  readonly memoryMix: MemoryMix | undefined;
  /** Whether the quota probe runs. The runner chooses the default by the TiDB version. */
  readonly quotaProbe: 'on' | 'off';
  /**
   * `first`: all connect to TiDB node 0, as in tipocket, where one server carries the whole load.
   * `spread`: client i starts at node i, and goes to the next one when it loses its connection.
   */
  readonly connect: 'first' | 'spread';
  /** After the heal every client must succeed within this virtual time, in µs. */
  readonly livenessBoundUs: number;
  /** A run in which no verification succeeds for longer than this is not called valid; in µs. */
  readonly verificationBoundUs: number;
}

/** tipocket's defaults, and our bounds. */
export const LEDGER_DEFAULTS: LedgerOptions = {
  accounts: 1_000_000,
  concurrency: 200,
  intervalUs: 2 * SECOND_US,
  txnMode: 'pessimistic',
  primaryKey: 'default',
  verifyFrom: 'leader',
  transfersPerSecond: undefined,
  thinkUs: 0,
  memoryMix: undefined,
  quotaProbe: 'off',
  connect: 'spread',
  livenessBoundUs: 120 * SECOND_US,
  verificationBoundUs: 900 * SECOND_US,
};

/** The options as printed in a report. */
export function ledgerSettings(options: LedgerOptions): readonly (readonly [string, string])[] {
  const { transfersPerSecond: rate, memoryMix } = options;
  return [
    ['accounts', String(options.accounts)],
    ['concurrency', String(options.concurrency)],
    ['interval', `${options.intervalUs / SECOND_US}s`],
    ['txn-mode', options.txnMode],
    ['primary-key', options.primaryKey],
    ['verify-from', options.verifyFrom],
    ['transfers-per-second', rate === undefined ? 'unpaced' : String(rate)],
    ['think-time', `${options.thinkUs / SECOND_US}s`],
    ['memory-mix', memoryMix === undefined ? 'none' : formatMemoryMix(memoryMix)],
    ['quota-probe', options.quotaProbe],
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
    throw new RangeError(`transfers-per-second must be more than 0, not ${rate}`);
  }
}

function atLeast(name: string, value: number, least: number): void {
  if (Number.isSafeInteger(value) && value >= least) return;
  throw new RangeError(`${name} must be an integer of at least ${least}, not ${value}`);
}

/**
 * Two ways to run the ledger. `oom` is a scale model of TiDB issue 32624: with everything that
 * makes up memory divided by N, a breach of the quota arises after as long a time as it did
 * there. `hot` has so few accounts that postings meet all the time: it is for concurrency bugs,
 * not for memory.
 */
export type LedgerPreset = 'oom' | 'hot';

/** Accounts of the run in issue 32624, estimated from its log. */
const SEED_ACCOUNTS = 1_200_000;
/** Postings a second of that run, likewise. */
const SEED_TRANSFERS_PER_SECOND = 226;
/**
 * Its 200 workers never paused, so their postings shared syncs, Raft messages and requests for
 * timestamps. Evenly paced, ours would each be alone in the cluster.
 */
const SEED_TOGETHER = 16;
/** Postings on as few accounts meet all the time. */
const HOT_ACCOUNTS = 100;

/** N of the scale 1/N that a preset runs at unless told otherwise: contention has no scale. */
export const PRESET_SCALES: Readonly<Record<LedgerPreset, number>> = { oom: 64, hot: 1 };

/** The presets by name, each made for a scale of 1/`denominator`. */
export const LEDGER_PRESETS: Readonly<
  Record<LedgerPreset, (denominator: number) => LedgerOptions>
> = {
  oom: (denominator) => ({
    ...LEDGER_DEFAULTS,
    accounts: Math.max(2, Math.round(SEED_ACCOUNTS / denominator)),
    transfersPerSecond: SEED_TRANSFERS_PER_SECOND / denominator,
    together: Math.ceil(SEED_TOGETHER / denominator),
  }),
  hot: () => ({ ...LEDGER_DEFAULTS, accounts: HOT_ACCOUNTS }),
};
