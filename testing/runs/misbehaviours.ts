/** The ways in which a server can break the quota contract, for a test of each of its callers. */
import { ConnectionLost, SqlError } from '../../cluster/shared/errors.ts';
import type { ProtocolSession, ProtocolSource, QueryResult } from '../../cluster/shared/session.ts';

export interface SpoiledStatement {
  readonly sql: string;
  readonly session: ProtocolSession;
  send(sql: string): Promise<QueryResult>;
  /** Makes the server report this peak memory for it. */
  reportPeak(bytes: number): void;
}

export interface Misbehaviour {
  readonly name: string;
  /** The check that must fail; absent: the caller's own comparison. */
  readonly check?: string;
  /** Undefined if the statement does not lend itself to it. */
  act(statement: SpoiledStatement, quotaBytes: number): Promise<QueryResult> | undefined;
}

const CANCELLED = new SqlError(8175, 'Your query has been cancelled');
const AMPLE_BYTES = 2 ** 30;

/** An error without pressure could be one of the SQL. */
function failing(error: SqlError): Misbehaviour['act'] {
  return (_, quotaBytes) => (quotaBytes < AMPLE_BYTES ? Promise.reject(error) : undefined);
}

export const MISBEHAVIOURS: readonly Misbehaviour[] = [
  {
    name: 'closes the connection',
    check: 'quota.no-panic',
    act({ session }, quotaBytes) {
      if (quotaBytes >= AMPLE_BYTES) return undefined;
      session.close();
      return Promise.reject(new ConnectionLost());
    },
  },
  { name: 'never responds', check: 'quota.ends', act: () => new Promise(() => {}) },
  {
    name: 'panics',
    check: 'quota.no-panic',
    act: failing(new SqlError(1105, 'close of closed channel')),
  },
  {
    name: 'fails with an internal error',
    check: 'quota.clean-cancel',
    act: failing(new SqlError(1105, 'file already closed')),
  },
  {
    name: 'fails with a timeout',
    check: 'quota.clean-cancel',
    act: failing(new SqlError(1105, 'context deadline exceeded')),
  },
  {
    name: 'ends the transaction of a cancelled statement',
    check: 'quota.clean-cancel',
    act: ({ session, send }) =>
      session.state.inTransaction
        ? send('ROLLBACK').then(() => Promise.reject(CANCELLED))
        : undefined,
  },
  {
    name: 'cancels below the quota',
    check: 'quota.clean-cancel',
    act({ sql, send, reportPeak }, quotaBytes) {
      if (quotaBytes < 100_000 || quotaBytes > AMPLE_BYTES) return undefined;
      return send(sql)
        .finally(() => reportPeak(1000))
        .then(() => Promise.reject(CANCELLED));
    },
  },
  {
    name: 'completes far above the quota',
    check: 'quota.enforced',
    act: ({ sql, send, reportPeak }, quotaBytes) =>
      quotaBytes > AMPLE_BYTES ? undefined : send(sql).finally(() => reportPeak(4 * AMPLE_BYTES)),
  },
  {
    name: 'returns a wrong value',
    act: ({ sql, send }, quotaBytes) =>
      quotaBytes < AMPLE_BYTES ? send(sql).then(withWrongValue) : undefined,
  },
];

function withWrongValue(result: QueryResult): QueryResult {
  const [first, ...others] = result.rows;
  if (first === undefined) return result;
  return { ...result, rows: [first.map((value) => (value === null ? 7 : null)), ...others] };
}

export interface Spoiling {
  /** Selects the statements of one caller. */
  selects(sql: string, connection: number): boolean;
  reportPeak(connection: number, bytes: number): void;
  /** The quota of a session that has not set one. */
  readonly quotaBytes?: number | undefined;
}

/** Makes the sessions of a simulated cluster misbehave. The result counts how often they did. */
export function spoil(
  source: ProtocolSource,
  { act }: Pick<Misbehaviour, 'act'>,
  spoiling: Spoiling,
): { times: number } {
  const count = { times: 0 };
  const connect = source.connect.bind(source);
  source.connect = async (...where) => {
    const session = await connect(...where);
    const send = session.execute.bind(session);
    const reportPeak = (bytes: number): void => spoiling.reportPeak(session.id, bytes);
    let { quotaBytes = AMPLE_BYTES } = spoiling;
    session.execute = (sql) => {
      const set = Number(/tidb_mem_quota_query = (-?\d+)/.exec(sql)?.[1]);
      if (set) quotaBytes = set < 0 ? Number.POSITIVE_INFINITY : set;
      const response =
        spoiling.selects(sql, session.id) && act({ sql, session, send, reportPeak }, quotaBytes);
      if (response) count.times++;
      return response || send(sql);
    };
    session.executeSingle = session.execute;
    return session;
  };
  return count;
}

/** The same for a served cluster, whose clients read a peak from the statement summary. */
export function spoilServed(
  source: ProtocolSource,
  misbehaviour: Pick<Misbehaviour, 'act'>,
  statements: RegExp,
  quotaBytes?: number,
): void {
  let peak: number | undefined;
  const reportPeak = (_: number, bytes: number): void => {
    peak = bytes;
  };
  const withPeak = async ({ sql, send }: SpoiledStatement): Promise<QueryResult> => {
    const result = await send(sql);
    return { ...result, rows: result.rows.map((row) => (peak ? row.with(2, peak) : row)) };
  };
  spoil(source, misbehaviour, { selects: (sql) => statements.test(sql), reportPeak, quotaBytes });
  spoil(source, { act: withPeak }, { selects: (sql) => sql.includes('avg_mem'), reportPeak });
}
