import { ER } from '../../../base/error-codes.ts';
import { SqlError } from '../../shared/errors.ts';
import { Limit, type RowWindow } from '../executor/basic/limit.ts';
import type { Plan } from '../executor/plan.ts';
import { PointGet } from '../executor/read/point-get.ts';
import { type LockedTable, type RowLocking, SelectLock } from '../executor/read/select-lock.ts';
import { SkipLocked } from '../executor/write/skip-locked.ts';
import type { QueryExpression, Select } from '../sql/ast/ast.ts';
import { sortAndLimit, windowFor } from './order-by.ts';
import { type PlanEnvironment, warnOfNoop } from './scope.ts';
import type { PlanResolver, Source } from './source.ts';

/** Whether a query has a locking clause of its own that locks. TiDB ignores SKIP LOCKED. */
export function locksRows(query: QueryExpression, { profile }: PlanEnvironment): boolean {
  if (query.kind !== 'select' || query.lock === undefined) return false;
  return query.lock.wait !== 'skip-locked' || profile.database === 'mysql';
}

/** Under MySQL's SERIALIZABLE, a plain SELECT in a transaction is a SELECT … FOR SHARE. */
export function withImpliedLock(
  query: QueryExpression,
  { session }: PlanEnvironment,
): QueryExpression {
  if (session.locksReads !== true || query.kind !== 'select') return query;
  return { ...query, lock: query.lock ?? { strength: 'share', wait: 'block', tables: [] } };
}

/** ORDER BY, LIMIT and the locking clause. Rows that SKIP LOCKED skips do not count for LIMIT. */
export function sortAndLock(select: Select, resolver: PlanResolver, source: Source): Plan {
  const { env } = resolver;
  const { limit, orderBy, lock } = select;
  if (limit === undefined || lock?.wait !== 'skip-locked' || !locksRows(select, env)) {
    return locked(sortAndLimit(select, resolver), select, source, env);
  }
  const window = windowFor(limit, env);
  const sorted = sortAndLimit({ orderBy, limit: undefined }, resolver);
  const info = `offset:${window.offset?.text ?? 0}, count:${window.count.text}`;
  return new Limit(locked(sorted, select, source, env, window), window, info);
}

/** The locking clause on top of a plan. Throws 1235 for a form that TiDB does not support, 3568. */
export function locked(
  plan: Plan,
  select: Select,
  source: Source,
  env: PlanEnvironment,
  window?: RowWindow,
): Plan {
  const { lock } = select;
  if (lock === undefined || source.locks.length === 0 || !locksRows(select, env)) return plan;
  const { database, planner } = env.profile;
  const isShared = lock.strength === 'share' && database === 'mysql';
  if (
    lock.strength === 'share' &&
    !isShared &&
    !(planner.locksForShare && plan instanceof PointGet)
  ) {
    warnOfNoop('LOCK IN SHARE MODE', env);
    return plan;
  }
  const { wait } = lock;
  const mode = isShared ? 'shared' : 'exclusive';
  const tables = lock.tables.length === 0 ? source.locks : lockedTables(lock.tables, source);
  if (wait === 'skip-locked') return new SkipLocked(plan, tables, mode, window);
  const waitUs = wait === 'block' ? undefined : wait === 'nowait' ? 0 : wait.seconds * 1_000_000;
  const locking: RowLocking = { mode, waitUs };
  if (plan instanceof PointGet) return plan.locking(locking, env.session.inTransaction);
  return new SelectLock(plan, tables, locking);
}

/** FOR UPDATE OF a, b. Throws 3568. */
function lockedTables(names: readonly string[], { locks }: Source): LockedTable[] {
  return names.map((name) => {
    const locked = locks.find(({ alias }) => alias === name.toLowerCase());
    if (locked !== undefined) return locked;
    throw new SqlError(
      ER.UNRESOLVED_TABLE_LOCK,
      `Unresolved table name \`${name}\` in locking clause.`,
    );
  });
}
