import { cached } from '../../../shared/cached.ts';
import { SqlError } from '../../../shared/errors.ts';
import { Gate, type Wait } from '../../../sim/index.ts';
import type { Chunk } from '../../chunk.ts';
import { LABEL_CTE } from '../../memory/labels.ts';
import { RowContainer } from '../../memory/row-container.ts';
import type { Tracker } from '../../memory/tracker.ts';
import type { SqlType } from '../../schema/catalog-type.ts';
import { GroupTable } from '../aggregate/group-table.ts';
import { type RowWindow, windowOf } from '../basic/limit.ts';
import { chargeWork, type StatementContext } from '../context.ts';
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

/** The recursive part of a common table expression. */
interface Recursion {
  /** Reads the rows of the step before from a `CteTable`. */
  readonly plan: Plan;
  /** LIMIT of the whole. */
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
    /** UNION: rows that were there before are left out. */
    readonly distinct: boolean,
  ) {}

  /** Makes it recursive: that part can be planned only when the seed's columns are known. */
  complete(recursion: Recursion): void {
    this.recursive = recursion.plan;
    this.window = recursion.window;
  }

  get types(): readonly SqlType[] {
    return this.seed.types;
  }

  /** Rows expected. */
  get estimate(): number {
    return this.seed.estimate + (this.recursive?.estimate ?? 0);
  }

  assignIds(next: NextId): void {
    this.id = next();
    this.seed.assignIds(next);
    this.recursive?.assignIds(next);
  }

  /** Its lines of EXPLAIN, which stand below those of the statement. */
  explain(): ExplainNode {
    const { id, index, estimate, seed, recursive } = this;
    const children: ExplainNode[] = [{ ...seed.explain(), role: 'Seed Part' }];
    if (recursive !== undefined) children.push({ ...recursive.explain(), role: 'Recursive Part' });
    const info = recursive === undefined ? 'Non-Recursive CTE' : 'Recursive CTE';
    const line = { task: 'root', access: '', info } as const;
    return { id, name: `CTE_${index}`, numbered: false, rows: estimate, ...line, children };
  }
}

/** Reads all rows of a common table expression; the first reader has them computed. */
export class CteFullScan extends Plan {
  readonly name = 'CTEFullScan';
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

/** Reads the rows that the last step of the recursion has added. */
export class CteTable extends Plan {
  readonly name = 'CTETable';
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
 * A shared common table expression being computed: its seed is run, then step after step its
 * recursive part, if any, over the rows that the step before has added, until one adds none. Rows
 * are in containers that can spill. All that read it share it; it is gone when the last of them is
 * closed. Source: TiDB `executor/cte.go`.
 */
class CteRun {
  private readonly tracker: Tracker;
  private readonly disk: Tracker | undefined;
  private readonly result: RowContainer;
  /** Rows that the last step has added, and those that this one adds. */
  private input: RowContainer;
  private output: RowContainer;
  private readonly seen: GroupTable | undefined;
  /** Rows that the LIMIT still asks for, and those it skips. */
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
    this.tracker = memory.newExecutorTracker(cte.id);
    this.disk = memory.newDiskTracker(cte.id);
    this.result = this.container();
    this.input = this.container();
    this.output = this.container();
    this.seen = cte.distinct ? new GroupTable(cte.types) : undefined;
    const { offset = 0, count = Infinity } = cte.window ? windowOf(ctx, cte.window) : {};
    this.wanted = { offset, end: offset + count };
  }

  /** The run of a statement's common table expression, begun when it is first asked for. */
  static of(ctx: StatementContext, cte: SharedCte): CteRun {
    return cached(ctx.shared, cte, () => new CteRun(ctx, cte)) as CteRun;
  }

  reader(): Executor {
    const reader: Executor = operator(() => this.all(), { close: () => this.release(reader) });
    this.readers.add(reader);
    // EXPLAIN ANALYZE shows the reads of the first one as those of the table itself.
    return this.readers.size === 1 ? measured(reader, this.cte.id, this.ctx) : reader;
  }

  /** Reads the rows that the last step has added. */
  stepReader(): Executor {
    return operator(() => chunksOf(this.input));
  }

  /** One reader less. */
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
  }

  private *compute(): Wait<void> {
    yield* this.runInto(this.cte.seed.open(this.ctx), this.input);
    const { recursive } = this.cte;
    if (recursive === undefined) return;
    for (let step = 1; this.input.numChunks > 0 && this.rows < this.wanted.end; step++) {
      if (step > this.ctx.variable('cte_max_recursion_depth')) {
        const advice = 'Try increasing @@cte_max_recursion_depth to a larger value';
        throw new SqlError(3636, `Recursive query aborted after ${step} iterations. ${advice}`);
      }
      yield* this.runInto(recursive.open(this.ctx), this.output);
      [this.input, this.output] = [this.output, this.input];
      yield* this.output.reset();
    }
  }

  /** Adds the rows of a part to the next step's input and, within the LIMIT, to the result. */
  private *runInto(executor: Executor, output: RowContainer): Wait<void> {
    try {
      for (;;) {
        const chunk = yield* executor.next();
        yield* chargeWork(this.ctx, 1 + (chunk?.length ?? 0));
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
    rows.enableSpill();
    return rows;
  }
}
