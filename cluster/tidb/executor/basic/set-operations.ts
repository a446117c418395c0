import type { Chunk } from '../../chunk.ts';
import { listBytes } from '../../memory/chunk-bytes.ts';
import type { Tracker } from '../../memory/tracker.ts';
import type { SqlType } from '../../schema/catalog-type.ts';
import { GroupTable } from '../aggregate/group-table.ts';
import type { StatementContext } from '../context.ts';
import { type Executor, operator, Plan, type Rows, rowsOf } from '../plan.ts';
import { takeWhere } from '../rows/columns.ts';

/** One input after the other; all give the same types. */
export class UnionAll extends Plan {
  readonly name = 'Union';

  /** @param types of its columns; those of the inputs may differ in their collations */
  constructor(children: readonly Plan[], types: readonly SqlType[]) {
    super(children, types);
    this.estimate = children.reduce((sum, child) => sum + child.estimate, 0);
  }

  protected start(ctx: StatementContext): Executor {
    const children = this.inputs.map((child) => child.open(ctx));
    return operator(() => rowsOf(...children), ...children);
  }
}

/** Both sides, and the rows that are kept of the left one. */
interface SetDifferenceOptions {
  /** EXCEPT keeps rows the right side has not, INTERSECT those it has. */
  readonly operator: 'EXCEPT' | 'INTERSECT';
  /** Its last columns are compared with those on the right. */
  readonly left: Plan;
  readonly right: Plan;
  /** Types in which they are compared: as many as rows have columns, which come first. */
  readonly types: readonly SqlType[];
  /** For EXPLAIN: which columns are compared. */
  readonly info: string;
}

/**
 * EXCEPT and INTERSECT: every distinct row of the left side, by whether the right side has it too.
 * NULL is like NULL here. TiDB builds them of a semi join with null-safe equality under a HashAgg.
 */
export class SetDifference extends Plan {
  readonly name = 'HashJoin';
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
    return operator(() => this.rows(left, right, tracker), left, right, tracker);
  }

  private *rows(left: Executor, right: Executor, tracker: Tracker): Rows {
    const { types, operator } = this.options;
    // Rows of the right side have the first groups.
    const table = new GroupTable(types);
    const assign = (chunk: Chunk) => tracker.consume(listBytes(table.unseen(chunk), types));
    for (let chunk = yield* right.next(); chunk !== undefined; chunk = yield* right.next()) {
      yield* assign(chunk);
    }
    const rightGroups = table.count;
    const given = new Set<number>();
    for (let chunk = yield* left.next(); chunk !== undefined; chunk = yield* left.next()) {
      const { columns, length } = chunk;
      yield* assign({ columns: columns.slice(-types.length), length });
      yield takeWhere({ columns: columns.slice(0, types.length), length }, (row) => {
        const group = table.groups[row] as number;
        const wanted = group < rightGroups === (operator === 'INTERSECT') && !given.has(group);
        if (wanted) given.add(group);
        return wanted;
      });
    }
  }
}
