import { setTimeout as sleep } from 'node:timers/promises';
import { ignoreFailure } from '../../../../cases/shared/responses.ts';
import { PROFILE_NAMES } from '../../../../cluster/shared/profiles.ts';
import type { Session } from '../../../../cluster/shared/session.ts';
import { sqlDigest } from '../../../../cluster/tidb/language.ts';
import { rowsOrNone } from '../../connect/server-queries.ts';

/** Sums over all executions of a digest in the current window of the statement summary. */
interface Totals {
  readonly window: string;
  readonly count: number;
  readonly memory: number;
  readonly disk: number;
}

const NO_TOTALS: Totals = { window: '', count: 0, memory: 0, disk: 0 };

/** Averages are rounded to bytes, so a sum is off by up to one byte for each execution. */
const MAX_COUNT = 50_000;

interface StatementUsage {
  readonly memoryBytes: number;
  readonly diskBytes: number;
}

async function digestsOf(session: Session, sql: string): Promise<string[]> {
  const text = `0x${Buffer.from(sql).toString('hex')}`;
  const rows = await rowsOrNone(session, `SELECT TIDB_ENCODE_SQL_DIGEST(${text})`);
  const reported = rows.map(([digest]) => String(digest)).filter((one) => /^\w+$/.test(one));
  // Older servers lack the function.
  return [...new Set([...reported, ...PROFILE_NAMES.map((profile) => sqlDigest(sql, profile))])];
}

/** Undefined if the summary is disabled, or another session ran the same query meanwhile. */
function usageBetween(earlier: Totals, now: Totals): StatementUsage | undefined {
  const before = now.window === earlier.window ? earlier : NO_TOTALS;
  if (now.count !== before.count + 1 || now.count > MAX_COUNT) return undefined;
  const beyondRounding = (bytes: number): number => (bytes > now.count ? bytes : 0);
  return {
    memoryBytes: beyondRounding(now.memory - before.memory),
    diskBytes: beyondRounding(now.disk - before.disk),
  };
}

async function readTotals(session: Session, digests: readonly string[]): Promise<Totals> {
  const rows = await rowsOrNone(
    session,
    'SELECT summary_begin_time, exec_count, avg_mem, avg_disk ' +
      'FROM information_schema.statements_summary ' +
      `WHERE digest IN ('${digests.join("', '")}')`,
  );
  // There is a row for each plan and database.
  return rows.reduce(
    (sum: Totals, [window, count, memory, disk]) => ({
      window: String(window),
      count: sum.count + Number(count),
      memory: sum.memory + Number(count) * Number(memory),
      disk: sum.disk + Number(count) * Number(disk),
    }),
    NO_TOTALS,
  );
}

/** The server sends the last row before it adds the statement to its summary. */
const SUMMARY_DELAY_MS = 20;

/**
 * Resolves to the function that reads the usage of a statement once it has ended: the
 * difference that it has made to the statement summary. The slow-query log would need a lower
 * threshold, which is not a session variable.
 *
 * @param observer another session on that node, because the statement's own may not survive it.
 *   It is closed afterwards.
 */
export async function watchUsage(
  observer: Session,
  sql: string,
): Promise<() => Promise<StatementUsage | undefined>> {
  try {
    const digests = await digestsOf(observer, sql);
    const before = await readTotals(observer, digests);
    const read = (): Promise<StatementUsage | undefined> =>
      readTotals(observer, digests).then((now) => usageBetween(before, now), ignoreFailure);
    return async () => {
      const figures = (await read()) ?? (await sleep(SUMMARY_DELAY_MS).then(read));
      observer.close();
      return figures;
    };
  } catch (error) {
    observer.close();
    throw error;
  }
}
