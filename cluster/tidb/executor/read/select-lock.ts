import type { Column } from '../../../shared/columns/column.ts';
import type { Key, Stored } from '../../../shared/key.ts';
import type { Wait } from '../../../sim/index.ts';
import type { Chunk } from '../../chunk.ts';
import type { LockMode } from '../../mysql/index.ts';
import { type TableInfo, typeAt } from '../../schema/catalog.ts';
import { handleKey, keyValue } from '../../schema/catalog-keys.ts';
import type { StatementContext } from '../context.ts';
import { drain, type Executor, operator, Plan, type Rows } from '../plan.ts';

/** A table whose rows are locked, and the positions of its handle in the child's columns. */
export interface LockedTable {
  readonly table: TableInfo;
  /** Its name in the statement, in lower case. */
  readonly alias: string;
  readonly handle: readonly number[];
}

/** How a statement locks rows. TiDB's locks are all exclusive. */
export interface RowLocking {
  readonly mode: LockMode;
  /** Lock wait timeout; undefined uses the session's. */
  readonly waitUs: number | undefined;
}

const EXCLUSIVE: RowLocking = { mode: 'exclusive', waitUs: undefined };

/**
 * FOR UPDATE: locks the records of the child's rows, then returns the rows. It is placed above
 * ORDER BY and LIMIT, so that only the returned rows are locked (TiDB since pull request 14891).
 */
export class SelectLock extends Plan {
  readonly name = 'SelectLock';
  readonly holds = ['locked-keys'] as const;
  override readonly info = 'for update 0';

  constructor(
    private readonly child: Plan,
    private readonly tables: readonly LockedTable[],
    private readonly lock: RowLocking,
  ) {
    super([child]);
  }

  protected start(ctx: StatementContext): Executor {
    const child = this.child.open(ctx);
    // Under autocommit it takes no locks and does not wait.
    return ctx.locksRows ? operator(() => this.rows(ctx, child), child) : child;
  }

  override readAll(ctx: StatementContext): Wait<Chunk[]> {
    const reading = this.child.readAll(ctx);
    return ctx.locksRows ? this.locked(ctx, reading) : reading;
  }

  private *rows(ctx: StatementContext, child: Executor): Rows {
    yield* yield* this.locked(ctx, drain(child));
  }

  private *locked(ctx: StatementContext, reading: Wait<Chunk[]>): Wait<Chunk[]> {
    const chunks = yield* reading;
    if (ctx.bugs.has('sql.scanSkipsLock') && ctx.txn.lockCount > 0) return chunks;
    const keys: Key[] = [];
    for (const chunk of chunks) {
      for (const table of this.tables) {
        for (let row = 0; row < chunk.length; row++) addKey(keys, table, chunk, row);
      }
    }
    if (keys.length > 0) yield* lockRows(ctx, keys, this.lock);
    return chunks;
  }
}

/** Adds the key of one table's record in a row of a chunk. */
export function addKey(keys: Key[], locked: LockedTable, { columns }: Chunk, row: number): void {
  const { table, handle } = locked;
  const values = new Array<Stored>(handle.length);
  for (let i = 0; i < handle.length; i++) {
    const column = columns[handle[i] as number] as Column;
    values[i] = keyValue(column.get(row), typeAt(table, table.handle[i] as number));
  }
  // The missing side of an outer join has no row to lock.
  if (values.some((value) => value !== null)) keys.push(handleKey(table, values));
}

/** Locks keys for a statement without fetching their values. */
export function lockRows(
  ctx: StatementContext,
  keys: readonly Key[],
  { mode, waitUs = ctx.lockWaitUs }: RowLocking = EXCLUSIVE,
): Wait<unknown> {
  const { mysql } = ctx.session;
  if (mysql === undefined) return lockInStores(ctx, keys, waitUs);
  return lockAsMysql(ctx, mysql.lock(keys, mode, waitUs), mode === 'exclusive' ? keys : []);
}

/** NOWAIT does not apply in the stores, where an earlier holder may still be cleaning up. */
function* lockAsMysql(
  ctx: StatementContext,
  inTable: Wait<void>,
  keys: readonly Key[],
): Wait<void> {
  yield* inTable;
  if (keys.length > 0) yield* lockInStores(ctx, keys, ctx.lockWaitUs);
}

function lockInStores(ctx: StatementContext, keys: readonly Key[], waitUs: number): Wait<void> {
  const { forUpdateTs, retry } = ctx;
  const { interruption } = ctx.session;
  return ctx.txn.lockKeys(keys, { forUpdateTs, waitUs, retry, interruption });
}
