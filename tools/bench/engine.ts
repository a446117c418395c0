import { performance } from 'node:perf_hooks';

export interface EngineResult {
  /** The sum of all latest balances, as a string. */
  readonly total: string;
  /** Wall seconds of each run of the query, including the first. */
  readonly querySeconds: readonly number[];
  /** CPU seconds of each run over all cores, which other load on the machine does not affect. */
  readonly coreSeconds: readonly number[];
  readonly loadSeconds: number;
  /** Peak resident memory of the engine's process, MiB. */
  readonly peakMib: number;
  /** Other figures by name. */
  readonly more?: Readonly<Record<string, number>>;
}

/** Minimum and maximum number of runs, including the first, which warms up. */
const MIN_RUNS = 5;
const MAX_RUNS = 40;
/** Runs continue until they total this many seconds, so that short queries are measured warm. */
const ENOUGH_SECONDS = 2;
/** A run that takes longer than this many seconds is repeated only once. */
const LONG_SECONDS = 5;

/**
 * Runs a query repeatedly, times each run, and checks that the result never changes. It runs five
 * times, then until two seconds are spent, and at most forty times. After a run of over five
 * seconds two are enough, because warm-up hardly matters for such a query.
 *
 * @param coresUsed CPU seconds that the engine's process has used so far
 */
export async function timed(
  query: () => Promise<string>,
  coresUsed: () => number = ownCoreSeconds,
): Promise<Pick<EngineResult, 'total' | 'querySeconds' | 'coreSeconds'>> {
  const querySeconds: number[] = [];
  const coreSeconds: number[] = [];
  let total: string | undefined;
  while (!isEnough(querySeconds)) {
    const startMs = performance.now();
    const usedBefore = coresUsed();
    const result = await query();
    querySeconds.push((performance.now() - startMs) / 1000);
    coreSeconds.push(coresUsed() - usedBefore);
    if (total !== undefined && result !== total) throw new Error(`${total}, then ${result}`);
    total = result;
  }
  return { total: total as string, querySeconds, coreSeconds };
}

function isEnough(seconds: readonly number[]): boolean {
  const spent = seconds.reduce((sum, run) => sum + run, 0);
  const least = Math.max(0, ...seconds) > LONG_SECONDS ? 2 : MIN_RUNS;
  if (seconds.length < least) return false;
  return spent >= ENOUGH_SECONDS || seconds.length >= MAX_RUNS;
}

export function ownCoreSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

/** Peak resident memory of this process, MiB. */
export function ownPeakMib(): number {
  return process.resourceUsage().maxRSS / 1024;
}

/** Seconds since a value of `performance.now()`. */
export function secondsSince(startMs: number): number {
  return (performance.now() - startMs) / 1000;
}

/** The verification query for a peer; equivalent to the one that the ledger case sends. */
export const PEER_QUERY = `
select sum(balance) total from
  (select account_id, max(causality_id) max_causality_id from ledger_accounts group by account_id)
  last join ledger_accounts on last.account_id = ledger_accounts.account_id
    and last.max_causality_id = ledger_accounts.causality_id`;

/**
 * Whether a peer's table has the ledger's primary key. Without one, rows are stored in insertion
 * order.
 */
export type PeerKey = 'key' | 'no key';

/** Columns of a peer's table, in order; the ledger's other columns are always NULL. */
export const PEER_COLUMNS = 'account_id, posting_group_id, causality_id, amount, balance';
