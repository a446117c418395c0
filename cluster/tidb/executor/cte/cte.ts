import { cached } from '../../../../base/cached.ts';
import { ER } from '../../../../base/error-codes.ts';
import { SqlError } from '../../../shared/errors.ts';
import { Gate, type Wait } from '../../../sim/index.ts';
import type { Chunk } from '../../chunk.ts';
import { LABEL_CTE } from '../../memory/labels.ts';
import { RowContainer } from '../../memory/row-container.ts';
import type { Tracker } from '../../memory/tracker.ts';
import type { SqlType } from '../../schema/catalog-type.ts';
import { GroupTable } from '../aggregate/group-table.ts';
import { type RowWindow, windowOf } from '../basic/limit.ts';
import { type StatementContext, spendCpu } from '../context.ts';
import { measured } from '../explain/runtime-stats.ts';
import {
  type Executor,
  type ExplainNode,
  type NextId,
  operator,
  Plan,
  type Rows,
} from '../plan.ts';
import { pagesOf, view } from '../rows/columns.ts';
import { chunksOf } from '../rows/spillable-rows.ts';

/** The recursive part of a CTE. */
interface Recursion {
  /** Reads the previous iteration's rows from a `CteTable`. */
  readonly plan: Plan;
  /** LIMIT on the whole CTE. */
  readonly window: RowWindow | undefined;
}

/**
 * `WITH name AS (seed)` or `WITH RECURSIVE name AS (seed UNION [ALL] recursion)`, shared by all
 * references to it. Source: TiDB `PhysicalCTE`.
 */
export class SharedCte {
  /** Labels its trackers. 0 until `assignIds` has run. */
  id = 0;
  recursive: Plan | undefined = undefined;
  window: RowWindow | undefined = undefined;

  constructor(
    /** N of `CTE_N`. */
    readonly index: number,
    readonly seed: Plan,
    /** UNION DISTINCT: duplicate rows are dropped. */
    readonly distinct: boolean,
  ) {}

  /** Adds the recursive part, which can be planned only once the seed's columns are known. */
  complete(recursion: Recursion): void {
    this.recursive = recursion.plan;
    this.window = recursion.window;
  }

  get types(): readonly SqlType[] {
    return this.seed.types;
  }

  /** Estimated row count. */
  get estimate(): number {
    return this.seed.estimate + (this.recursive?.estimate ?? 0);
  }

  assignIds(next: NextId): void {
    this.id = next();
    this.seed.assignIds(next);
    this.recursive?.assignIds(next);
  }

  /** Its EXPLAIN rows, which follow those of the statement. */
  explain(): ExplainNode {
    const { id, index, estimate, seed, recursive } = this;
    const children: ExplainNode[] = [{ ...seed.explain(), role: 'Seed Part' }];
    if (recursive !== undefined) children.push({ ...recursive.explain(), role: 'Recursive Part' });
    const info = recursive === undefined ? 'Non-Recursive CTE' : 'Recursive CTE';
    const line = { task: 'root', access: '', info } as const;
    return { id, name: `CTE_${index}`, numbered: false, rows: estimate, ...line, children };
  }
}

/** Reads all rows of a CTE. The first reader materializes it. */
export class CteFullScan extends Plan {
  readonly name = 'CTEFullScan';
  readonly holds = ['container', 'file'] as const;
  override readonly info: string;

  /** @param object `CTE:name AS alias`, for EXPLAIN */
  constructor(
    private readonly cte: SharedCte,
    private readonly object: string,
  ) {
    super([], cte.types, cte.estimate);
    this.info = `data:CTE_${cte.index}`;
  }

  protected override access(): string {
    return this.object;
  }

  override explain(): ExplainNode {
    return { ...super.explain(), reads: this.cte };
  }

  protected start(ctx: StatementContext): Executor {
    return CteRun.of(ctx, this.cte).reader();
  }
}

/** Reads the rows that the previous iteration produced. */
export class CteTable extends Plan {
  readonly name = 'CTETable';
  readonly holds = [];
  override readonly info: string;

  constructor(private readonly cte: SharedCte) {
    super([], cte.types, cte.seed.estimate);
    this.info = `Scan on CTE_${cte.index}`;
  }

  protected start(ctx: StatementContext): Executor {
    return CteRun.of(ctx, this.cte).stepReader();
  }
}

/**
 * Materializes a CTE: runs the seed, then repeats the recursive part over the previous iteration's
 * rows until an iteration produces none. The rows are kept in containers that can spill. All
 * readers share one run, which is released when the last of them closes. Source: TiDB
 * `executor/cte.go`.
 */
class CteRun {
  private readonly tracker: Tracker;
  private readonly disk: Tracker | undefined;
  private readonly result: RowContainer;
  /** Rows of the previous iteration; `output` collects those of the current one. */
  private input: RowContainer;
  private output: RowContainer;
  private readonly seen: GroupTable | undefined;
  /** The range of rows that the LIMIT selects. */
  private readonly wanted: { readonly offset: number; readonly end: number };
  private rows = 0;
  private readonly readers = new Set<Executor>();
  private state: 'new' | 'computing' | 'ready' = 'new';
  private failure: unknown = undefined;
  private readonly computed = new Gate();

  private constructor(
    private readonly ctx: StatementContext,
    private readonly cte: SharedCte,
  ) {
    const { memory } = ctx;
    memory.audit?.opened({ id: cte.id, name: 'CTE', holds: cte.distinct ? ['distinct-cte'] : [] });
    this.tracker = memory.newExecutorTracker(cte.id);
    this.disk = memory.newDiskTracker(cte.id);
    this.result = this.container();
    this.input = this.container();
    this.output = this.container();
    this.seen = cte.distinct ? new GroupTable(cte.types) : undefined;
    const { offset = 0, count = Infinity } = cte.window ? windowOf(ctx, cte.window) : {};
    this.wanted = { offset, end: offset + count };
  }

  /** The statement's run of a CTE, created on first use. */
  static of(ctx: StatementContext, cte: SharedCte): CteRun {
    return cached(ctx.shared, cte, () => new CteRun(ctx, cte)) as CteRun;
  }

  reader(): Executor {
    const reader: Executor = operator(() => this.all(), { close: () => this.release(reader) });
    this.readers.add(reader);
    // EXPLAIN ANALYZE reports the first reader's statistics as those of the CTE.
    return this.readers.size === 1 ? measured(reader, this.cte.id, this.ctx) : reader;
  }

  /** Reads the rows that the previous iteration produced. */
  stepReader(): Executor {
    return operator(() => chunksOf(this.input));
  }

  /** Removes a reader; the last one releases the rows. */
  private release(reader: Executor): void {
    if (!this.readers.delete(reader) || this.readers.size > 0) return;
    this.ctx.shared.delete(this.cte);
    for (const rows of [this.result, this.input, this.output]) rows.close();
    this.tracker.close();
  }

  private *all(): Rows {
    if (this.state === 'new') {
      this.state = 'computing';
      try {
        yield* this.compute();
      } catch (error) {
        this.failure = error;
      }
      this.state = 'ready';
      this.computed.open();
    }
    while (this.state === 'computing') yield* this.computed.wait(this.ctx.memory.process);
    if (this.failure !== undefined) throw this.failure;
    yield* chunksOf(this.result);
    for (const rows of [this.result, this.input, this.output])
      rows.audit('at the end of its output');
  }

  private *compute(): Wait<void> {
    yield* this.runInto(this.cte.seed.open(this.ctx), this.input);
    const { recursive } = this.cte;
    if (recursive === undefined) return;
    for (let step = 1; this.input.numChunks > 0 && this.rows < this.wanted.end; step++) {
      if (step > this.ctx.variable('cte_max_recursion_depth')) {
        const advice = 'Try increasing @@cte_max_recursion_depth to a larger value';
        throw new SqlError(
          ER.CTE_MAX_RECURSION_DEPTH,
          `Recursive query aborted after ${step} iterations. ${advice}`,
        );
      }
      yield* this.runInto(recursive.open(this.ctx), this.output);
      [this.input, this.output] = [this.output, this.input];
      yield* this.output.reset();
    }
  }

  /** Adds a part's rows to the next iteration's input and, within the LIMIT, to the result. */
  private *runInto(executor: Executor, output: RowContainer): Wait<void> {
    try {
      for (;;) {
        const chunk = yield* executor.next();
        yield* spendCpu(this.ctx, 1 + (chunk?.length ?? 0));
        if (chunk === undefined) return;
        yield* this.add(this.seen?.unseen(chunk) ?? chunk, output);
        if (this.rows >= this.wanted.end) return;
      }
    } finally {
      executor.close();
    }
  }

  private *add(chunk: Chunk, output: RowContainer): Wait<void> {
    for (const page of pagesOf(chunk)) {
      yield* output.add(page);
      const from = Math.min(page.length, Math.max(0, this.wanted.offset - this.rows));
      const to = Math.min(page.length, Math.max(0, this.wanted.end - this.rows));
      this.rows += page.length;
      if (to > from) yield* this.result.add(view(page, from, to - from));
    }
  }

  private container(): RowContainer {
    const { memory } = this.ctx;
    const rows = new RowContainer(this.cte.types, memory, this.tracker, this.disk, LABEL_CTE);
    rows.enableSpill('CTE');
    return rows;
  }
}
