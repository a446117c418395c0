import type { Key } from '../../../shared/key.ts';
import type { LockMode, MysqlTransaction } from '../../mysql/index.ts';
import { type RowWindow, windowOf } from '../basic/limit.ts';
import type { StatementContext } from '../context.ts';
import { type Executor, operator, Plan, type Rows } from '../plan.ts';
import { addKey, type LockedTable, lockRows } from '../read/select-lock.ts';
import { takeWhere } from '../rows/columns.ts';

/** MySQL's SKIP LOCKED: locks and returns the child's rows that no other transaction has locked. */
export class SkipLocked extends Plan {
  readonly name = 'SelectLock';
  readonly holds = ['locked-keys'] as const;
  override readonly info = 'skip locked';

  /** @param window the LIMIT above it, beyond which no row may be locked */
  constructor(
    private readonly child: Plan,
    private readonly tables: readonly LockedTable[],
    private readonly mode: LockMode,
    private readonly window: RowWindow | undefined,
  ) {
    super([child]);
  }

  protected start(ctx: StatementContext): Executor {
    const child = this.child.open(ctx);
    // A stale read has no transaction that could hold locks.
    const { mysql } = ctx.session;
    return mysql === undefined ? child : operator(() => this.rows(ctx, child, mysql), child);
  }

  private *rows(ctx: StatementContext, child: Executor, mysql: MysqlTransaction): Rows {
    const { mode, tables } = this;
    const window = this.window && windowOf(ctx, this.window);
    let left = window === undefined ? Number.POSITIVE_INFINITY : window.offset + window.count;
    while (left > 0) {
      const chunk = yield* child.next();
      if (chunk === undefined) return;
      const locked: Key[] = [];
      const free = takeWhere(chunk, (row) => {
        if (left === 0) return false;
        const keys: Key[] = [];
        for (const table of tables) addKey(keys, table, chunk, row);
        if (!mysql.tryLock(keys, mode)) return false;
        locked.push(...keys);
        left--;
        return true;
      });
      yield* lockRows(ctx, locked, { mode, waitUs: undefined });
      if (free.length > 0) yield free;
    }
    child.close();
  }
}
