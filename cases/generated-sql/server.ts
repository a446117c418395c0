/** The differences between servers that the generated statements depend on. */

import { hasFeature } from '../../base/releases.ts';
import type { Dialect, Session } from '../../cluster/shared/session.ts';
import { isErrorOf, numberOf } from '../shared/responses.ts';
import type { SqlSupport } from '../shared/target-context.ts';

export interface Features {
  readonly dialect: Dialect;
  /** TiDB has them from v6.2. */
  readonly savepoints: boolean;
  /** A TiDB cluster that was created before v6.0 compares all strings as bytes by default. */
  readonly collations: boolean;
  /** A real TiDB with all that `generate/paths/` uses. */
  readonly hasAllPaths?: boolean;
  /** Unistore omits `DEFERRED_CHECKS` (`prewritePessimistic` in `unistore/tikv/mvcc.go`). */
  readonly canDefer?: boolean;
}

export interface ServerTraits extends Features {
  readonly isOptimistic: boolean;
  /** Whether queries are repeated with little memory. */
  readonly limitsMemory: boolean;
  /** It is known to support all generated SQL, so that a refusal is a violation. */
  readonly supportsAll?: boolean;
  /** Its connections set CLIENT_FOUND_ROWS, as those to real servers do. */
  readonly countsFoundRows?: boolean;
}

/** The model assumes these settings, whatever the server's defaults are. */
const SESSION_SETTINGS = [
  'SET NAMES utf8mb4 COLLATE utf8mb4_bin',
  "SET sql_mode = 'STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE', time_zone = '+00:00', " +
    'group_concat_max_len = 1000000, autocommit = 1',
  'SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ',
];

/** Pessimistic transactions check unique keys only when they commit. */
export const DEFERRED_CHECKS = 'tidb_constraint_check_in_place_pessimistic = OFF';
/** Autocommit writes flush their locks while they run. Checks in place would prevent that. */
export const PIPELINED_DML = ["tidb_dml_type = 'bulk'", 'tidb_constraint_check_in_place = OFF'];

/** Optimizations with which MariaDB 10.11 returns wrong results. */
const DISABLED_IN_MARIADB = [
  // Returns the result for 'a' when it is asked for 'a '.
  'subquery_cache=off',
  // Forgets that an outer join makes the expressions of a derived table nullable.
  'derived_merge=off',
  // Loses groups of a derived table that is filtered by an IN subquery.
  'split_materialized=off',
  // Both ignore the NULLs of a NOT IN subquery if the value is out of the range of its column.
  'partial_match_rowid_merge=off',
  'partial_match_table_scan=off',
];
/** MySQL ignores this comment. */
const MARIADB_SETTINGS = `/*M! SET optimizer_switch = '${DISABLED_IN_MARIADB.join()}' */`;

export function sessionSettings(dialect: Dialect): readonly string[] {
  return dialect === 'tidb' ? SESSION_SETTINGS : [...SESSION_SETTINGS, MARIADB_SETTINGS];
}

export function beginSql({ dialect, isOptimistic }: ServerTraits): string {
  if (dialect !== 'tidb') return 'BEGIN';
  return isOptimistic ? 'BEGIN OPTIMISTIC' : 'BEGIN PESSIMISTIC';
}

/** A simulated version that fails a probe keeps the feature, so that its failure is reported. */
export async function featuresOf(
  session: Session,
  dialect: Dialect,
  simulated: SqlSupport | undefined,
): Promise<Features> {
  const { rows } = await session.execute("SELECT 'a' = 'A ' COLLATE utf8mb4_general_ci");
  await session.execute('BEGIN');
  const savepoints = await session.execute('SAVEPOINT s').then(
    () => true,
    (error: unknown) => (isErrorOf(error, 'unsupported') ? false : Promise.reject(error)),
  );
  await session.execute('ROLLBACK');
  const collations = simulated !== undefined || numberOf(rows[0]?.[0]) === 1;
  const hasAllPaths = dialect === 'tidb' && !simulated && (await isRecentBuild(session));
  return { dialect, savepoints: simulated?.savepoints ?? savepoints, collations, hasAllPaths };
}

/** The simulated TiDB of `wavetank serve` reports a release, but no build. */
async function isRecentBuild(session: Session): Promise<boolean> {
  const build = String((await session.execute('SELECT tidb_version()')).rows[0]?.[0]);
  const release = /^Release Version: (v?\d\S*)/.exec(build)?.[1];
  return build.includes('GoVersion') && hasFeature(release, 'global indexes');
}
