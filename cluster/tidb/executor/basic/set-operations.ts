import type { Chunk } from '../../chunk.ts';
import type { AuditPoint, MemoryAudit } from '../../memory/audit/audit-points.ts';
import { listBytes } from '../../memory/chunk-bytes.ts';
import type { Tracker } from '../../memory/tracker.ts';
import type { SqlType } from '../../schema/catalog-type.ts';
import { GroupTable } from '../aggregate/group-table.ts';
import type { StatementContext } from '../context.ts';
import { chunkListBytes } from '../held-bytes.ts';
import { concatChunks, type Executor, operator, Plan, type Rows } from '../plan.ts';
import { takeWhere } from '../rows/columns.ts';

/** Concatenates inputs that have the same types. */
export class UnionAll extends Plan {
  readonly name = 'Union';
  readonly holds = [];

  /** @param types of its columns; those of the inputs may differ in their collations */
  constructor(children: readonly Plan[], types: readonly SqlType[]) {
    super(children, types);
    this.estimate = children.reduce((sum, child) => sum + child.estimate, 0);
  }

  protected start(ctx: StatementContext): Executor {
    const children = this.inputs.map((child) => child.open(ctx));
    return operator(() => concatChunks(...children), ...children);
  }
}

/** The inputs of EXCEPT or INTERSECT. */
interface SetDifferenceOptions {
  /** EXCEPT keeps the rows that are missing on the right, INTERSECT those that are present. */
  readonly operator: 'EXCEPT' | 'INTERSECT';
  /** Its last columns are compared with those on the right. */
  readonly left: Plan;
  readonly right: Plan;
  /** The comparison types, one per output column. The output columns come first in `left`. */
  readonly types: readonly SqlType[];
  /** For EXPLAIN: which columns are compared. */
  readonly info: string;
}

/**
 * EXCEPT and INTERSECT: filters the distinct left rows by their presence on the right. NULL equals
 * NULL here. TiDB plans them as a null-safe semi join under a HashAgg.
 */
export class SetDifference extends Plan {
  readonly name = 'HashJoin';
  readonly holds = ['set-difference'] as const;
  override readonly info: string;

  constructor(private readonly options: SetDifferenceOptions) {
    super([options.left, options.right]);
    const join = options.operator === 'EXCEPT' ? 'anti semi join' : 'semi join';
    this.info = `${join}, ${options.info}`;
    this.types = options.left.types.slice(0, options.types.length);
  }

  protected override get buildSide(): Plan {
    return this.options.right;
  }

  protected start(ctx: StatementContext): Executor {
    const tracker = ctx.memory.newExecutorTracker(this.id);
    const [left, right] = [this.options.left.open(ctx), this.options.right.open(ctx)];
    return operator(() => this.rows(ctx, left, right, tracker), left, right, tracker);
  }

  private *rows(ctx: StatementContext, left: Executor, right: Executor, tracker: Tracker): Rows {
    const { types, operator } = this.options;
    // The right side's rows get the lowest group numbers.
    const table = new GroupTable(types);
    const held = ctx.memory.audit && new HeldDistinctRows(ctx.memory.audit, tracker, types);
    const assign = (chunk: Chunk) => tracker.consume(listBytes(table.unseen(chunk), types));
    for (let chunk = yield* right.next(); chunk !== undefined; chunk = yield* right.next()) {
      yield* assign(chunk);
      held?.add(chunk);
    }
    const rightGroups = table.count;
    const emitted = new Set<number>();
    for (let chunk = yield* left.next(); chunk !== undefined; chunk = yield* left.next()) {
      const { columns, length } = chunk;
      yield* assign({ columns: columns.slice(-types.length), length });
      held?.add({ columns: columns.slice(-types.length), length });
      yield takeWhere({ columns: columns.slice(0, types.length), length }, (row) => {
        const group = table.groups[row] as number;
        const wanted = group < rightGroups === (operator === 'INTERSECT') && !emitted.has(group);
        if (wanted) emitted.add(group);
        return wanted;
      });
    }
    held?.compare('at the end of its output');
  }
}

/** For the memory audit: the distinct rows, which TiDB keeps and a `GroupTable` only numbers. */
class HeldDistinctRows {
  private readonly table: GroupTable;
  private readonly chunks: Chunk[] = [];

  constructor(
    private readonly audit: MemoryAudit,
    private readonly tracker: Tracker,
    private readonly types: readonly SqlType[],
  ) {
    this.table = new GroupTable(types);
  }

  add(chunk: Chunk): void {
    this.chunks.push(this.table.unseen(chunk));
    if (this.audit.isDue(this.tracker)) this.compare('while reading its input');
  }

  compare(point: AuditPoint): void {
    const { audit, tracker, chunks, types } = this;
    audit.compare('set-difference', tracker, chunkListBytes(chunks, types), point);
  }
}
