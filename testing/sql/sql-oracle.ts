/**
 * Differential testing: runs the same statements on the simulated cluster and on MariaDB, and
 * compares the results (rows as strings, affected rows, or the error code). Queries run twice on
 * the cluster, the second time with a tiny quota, so that every operator that can spill does.
 *
 * Not generated, because TiDB (and so Wavetank) differs from MariaDB:
 * - REPLACE(string, from, NULL), which MariaDB returns unchanged when `from` is not found.
 * - A quotient under UNION or AVG or in a derived table, for which MariaDB keeps more digits than
 *   its type has.
 * - Duplicate keys in optimistic transactions, which are detected at COMMIT.
 *
 * Not generated, because MariaDB is wrong:
 * - DISTINCT with an OFFSET, which it miscounts.
 * - IN with a negative value and an unsigned index, where it misses the NULLs.
 * - An indexed integer compared with a fraction (`0.255 = a`), which it rounds first.
 * - Several windows in one query, whose orders it confuses, and bit functions over sliding frames.
 * - NOT BETWEEN with an indexed column as a bound, where it loses rows that the other bound
 *   selects.
 *
 * Not generated, because Wavetank is wrong: the order of characters outside the Basic Multilingual
 * Plane. They sort by UTF-16 code unit here, before U+E000 to U+FFFF.
 */
import type { Connection, ResultSetHeader } from 'mysql2/promise';
import { SqlError } from '../../cluster/shared/errors.ts';
import type { QueryResult, Session } from '../../cluster/shared/session.ts';
import { type MariaDb, startMariaDb } from '../programs/mariadb.ts';
import { datumText, SimulatedSql } from './simulated-sql.ts';

/** The result of a statement. */
export type OracleResult =
  | { readonly kind: 'rows'; readonly rows: readonly (readonly string[])[] }
  | { readonly kind: 'ok'; readonly affectedRows: number }
  | { readonly kind: 'error'; readonly code: number; readonly message: string };

/** TiDB's default `sql_mode`, without the modes that MariaDB lacks. */
const SQL_MODE =
  'ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,' +
  'ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION';

/** MariaDB loses rows where it looks up values in a materialized subquery of a narrower type. */
const OPTIMIZER_SWITCH = 'materialization=off,semijoin=off';

/** A quota that every operator exceeds, without cancelling the statement. */
const TINY_QUOTA = [
  "SET GLOBAL tidb_mem_oom_action = 'LOG'",
  'SET tidb_mem_quota_query = 1000',
  'SET tidb_executor_concurrency = 1',
];

/** A simulated cluster and a MariaDB server to compare it with. */
export class SqlOracle {
  private readonly server: MariaDb;
  private readonly cluster = new SimulatedSql();
  private session: Session | undefined = undefined;
  private spillingSession: Session | undefined = undefined;

  private constructor(server: MariaDb) {
    this.server = server;
  }

  /** Starts both. */
  static async start(): Promise<SqlOracle> {
    const oracle = new SqlOracle(await startMariaDb());
    const { connection } = oracle.server;
    await connection.query('SET NAMES utf8mb4 COLLATE utf8mb4_bin, SESSION sql_mode = ?', [
      SQL_MODE,
    ]);
    await connection.query('SET SESSION optimizer_switch = ?', [OPTIMIZER_SWITCH]);
    await connection.query('CREATE DATABASE oracle COLLATE utf8mb4_bin');
    await connection.query('USE oracle');
    oracle.session = await oracle.cluster.connect();
    oracle.spillingSession = await oracle.cluster.connect();
    for (const sql of TINY_QUOTA) await oracle.cluster.execute(oracle.spillingSession, sql);
    return oracle;
  }

  /** Stops MariaDB. */
  async stop(): Promise<void> {
    await this.server.stop();
  }

  /** The cluster's result. */
  ours(sql: string): Promise<OracleResult> {
    return this.answer(this.session, sql);
  }

  /** The cluster's result with a tiny memory quota. */
  oursOnDisk(sql: string): Promise<OracleResult> {
    return this.answer(this.spillingSession, sql);
  }

  /** Number of spills so far. */
  get spills(): number {
    const { spill = 0, 'agg-spill': agg = 0 } = this.cluster.memory.counts;
    return spill + agg;
  }

  private async answer(session: Session | undefined, sql: string): Promise<OracleResult> {
    try {
      if (session === undefined) throw new Error('not started');
      return resultOf(await this.cluster.execute(session, sql));
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      return { kind: 'error', code: error.code, message: error.message };
    }
  }

  /** MariaDB's result. */
  async theirs(sql: string): Promise<OracleResult> {
    return queryMariaDb(this.server.connection, sql);
  }
}

function resultOf({ columns, rows, affectedRows }: QueryResult): OracleResult {
  if (columns.length === 0) return { kind: 'ok', affectedRows };
  return { kind: 'rows', rows: rows.map((row) => row.map(datumText)) };
}

async function queryMariaDb(connection: Connection, sql: string): Promise<OracleResult> {
  try {
    const [result] = await connection.query({
      sql,
      rowsAsArray: true,
      typeCast: (field) => field.string() ?? 'NULL',
    });
    if (!Array.isArray(result)) {
      return { kind: 'ok', affectedRows: (result as ResultSetHeader).affectedRows };
    }
    return { kind: 'rows', rows: result as unknown as string[][] };
  } catch (error) {
    const { errno, message } = error as { errno?: number; message: string };
    if (errno === undefined) throw error;
    return { kind: 'error', code: errno, message };
  }
}

/** One side of an oracle as the session of a case. */
export function sessionOver(answer: (sql: string) => Promise<OracleResult>): Session {
  return { id: 0, execute: async (sql) => queryResultOf(await answer(sql)), close: () => {} };
}

/** Throws the error of a statement that failed. Decimals lose their trailing zeros. */
export function queryResultOf(result: OracleResult): QueryResult {
  if (result.kind === 'error') throw new SqlError(result.code, result.message);
  const none = { columns: [], rows: [], affectedRows: 0, lastInsertId: 0, warnings: 0 };
  if (result.kind === 'ok') return { ...none, affectedRows: result.affectedRows };
  const datumOf = (text: string): string => (/\d\.\d+$/.test(text) ? withoutScale(text) : text);
  return { ...none, rows: result.rows.map((row) => row.map(datumOf)) };
}

/** Outcome of a comparison; `excused` means a known, allowed difference (see `excuse`). */
export type OracleVerdict = 'same' | 'excused' | 'different';

/** Compares two results. Row order counts only if the statement determines it. */
export function verdictOn(
  ours: OracleResult,
  theirs: OracleResult,
  ordered: boolean,
): OracleVerdict {
  const same = canonical(ours, ordered) === canonical(theirs, ordered);
  return same ? 'same' : excuse(ours, theirs) === undefined ? 'different' : 'excused';
}

const OVERFLOW = 1690;
const NOT_A_NUMBER = 1292;
const NOT_GROUPED = 1055;

/**
 * Returns the reason why two results may differ, or undefined if they must not:
 *
 * - An overflow, or a string that a DML statement cannot convert to a number, occurs in a row or an
 *   operand that the other server never evaluates. TiDB, like Wavetank, runs uncorrelated
 *   subqueries first and prunes unused columns; MariaDB folds constants, merges derived tables and
 *   stops early.
 * - GROUP BY NULLIF(a, b), LEAST(a, b), …: MariaDB does not recognize the same expression in the
 *   select list, and reports its columns as not grouped.
 * - TiDB converts all rows of an INSERT before it writes the first, so it finds an out-of-range
 *   value before a duplicate key; MariaDB goes row by row.
 * - IFNULL, COALESCE, IF and CASE that choose between an integer and a decimal: TiDB returns the
 *   integer unchanged, `2`, and MariaDB a decimal, `2.0000`.
 */
function excuse(ours: OracleResult, theirs: OracleResult): string | undefined {
  const codes = [ours, theirs].map((answer) => (answer.kind === 'error' ? answer.code : undefined));
  if (codes.includes(OVERFLOW) || codes.includes(NOT_A_NUMBER)) return 'order of evaluation';
  if (codes[1] === NOT_GROUPED) return 'unrecognized GROUP BY expression';
  if (!codes.includes(undefined)) return 'which of several errors';
  const unscaled = [ours, theirs].map((answer) => canonical(answer, false, withoutScale));
  return unscaled[0] === unscaled[1] ? 'scale of a conditional result' : undefined;
}

/** The canonical form of a result, on which both servers must agree. */
function canonical(answer: OracleResult, ordered: boolean, cell = plainCell): string {
  if (answer.kind === 'error') return `error ${answer.code}`;
  if (answer.kind === 'ok') return `affected ${answer.affectedRows}`;
  const rows = answer.rows.map((row) => row.map(cell).join(' | '));
  if (!ordered) rows.sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
  return rows.join('\n');
}

/**
 * Normalizes a value: strings that are equal under PAD SPACE are interchangeable, and MariaDB has a
 * negative zero and prints a large DOUBLE with a fixed scale without an exponent.
 */
function plainCell(text: string): string {
  const bare = text.replace(/ +$/, '');
  if (/^-?\d(\.\d+)?e\d+$/.test(bare)) return String(Number(bare));
  return /^-0\.0+$/.test(bare) ? bare.slice(1) : bare;
}

function withoutScale(text: string): string {
  const bare = plainCell(text);
  return /^-?\d+\.\d+$/.test(bare) ? bare.replace(/\.?0+$/, '') : bare;
}
