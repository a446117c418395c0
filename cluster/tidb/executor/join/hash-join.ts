import { settleAll, type Wait } from '../../../sim/index.ts';
import { type Chunk, MAX_CHUNK_ROWS } from '../../chunk.ts';
import { formatRounded } from '../../explain-duration.ts';
import { sumOf } from '../../memory/chunk-bytes.ts';
import { LABEL_BUILD_SIDE } from '../../memory/labels.ts';
import { recovering } from '../../memory/panic.ts';
import { RECOVERABLE_GOROUTINE } from '../../memory/recover-sites.ts';
import { RowContainer } from '../../memory/row-container.ts';
import { frame } from '../../memory/stack.ts';
import type { Tracker } from '../../memory/tracker.ts';
import { type StatementContext, spendCpu } from '../context.ts';
import type { RuntimeDetail } from '../explain/runtime-stats.ts';
import type { TableBytes } from '../go-map-bytes.ts';
import { extraBuckets } from '../held-bytes.ts';
import { type Executor, operator, type Rows } from '../plan.ts';
import { pagesOf } from '../rows/columns.ts';
import { SpillableRows } from '../rows/spillable-rows.ts';
import {
  BuildTable,
  ENTRY_BYTES,
  FIRST_SLICE,
  HashTableBytes,
  LARGEST_SLICE,
  SHARDS,
} from './build-table.ts';
import { Join, type JoinOptions, type JoinSide, newPairs } from './join.ts';

/** Probe rows looked up per batch. */
const PROBED_ROWS = 4096;

/** Stack frames for a quota panic on the build side. */
const PATH = [frame('executor', '(*HashJoinExec).fetchAndBuildHashTable.func2', 'join.go')];

/**
 * Hash join: the smaller side is read into a hash table and the other side probes it. An outer join
 * probes with its outer side. Without equality conditions it is a Cartesian product.
 *
 * Both children are opened at once, so both send their requests. One probe chunk is fetched while
 * the table is built; the probe side then waits until the build is complete. Source: TiDB
 * `executor/join.go`.
 */
export class HashJoin extends Join {
  readonly name = 'HashJoin';
  readonly holds = ['join-table', 'container', 'file'] as const;
  override readonly info: string;
  /** Whether the parent needs each probe column and each build column; default true. */
  private wanted: readonly [boolean[], boolean[]] = [[], []];

  constructor(options: JoinOptions) {
    const { type, left, right, equal, info } = options;
    super(options, type === 'right' || (type === 'inner' && left.estimate < right.estimate));
    const name = equal.length === 0 ? `CARTESIAN ${this.kind}` : this.kind;
    this.info = info === '' ? name : `${name}, ${info}`;
  }

  protected override setNeededInputs(left: boolean[], right: boolean[]): void {
    // Other conditions may read any column.
    if (this.options.other.length === 0) this.wanted = this.sides(left, right);
  }

  protected join(ctx: StatementContext): Executor {
    const [probe, input] = this.openBoth(ctx);
    const build = new HashJoinBuild(ctx, this.id, this.inner, this.wanted[1]);
    const stats = ctx.runtime?.of(this.id).detail('hash-join', () => new HashJoinStats());
    const rows = () => this.rows(ctx, probe, input, build, stats ?? new HashJoinStats());
    return operator(rows, input, build.rows, build.tracker, probe);
  }

  private *rows(
    ctx: StatementContext,
    probe: Executor,
    input: Executor,
    build: HashJoinBuild,
    stats: HashJoinStats,
  ): Rows {
    const beganUs = ctx.clockUs;
    if (ctx.runtime !== undefined) stats.concurrency = ctx.variable('tidb_executor_concurrency');
    const fetch = () => fetchProbe(ctx, probe, build, stats, beganUs);
    const reading = recovering(build.read(input, stats), RECOVERABLE_GOROUTINE, ctx.memory, PATH);
    const [built, first] = yield* settleAll(ctx.memory.process, [reading, firstChunks(fetch)]);
    if (built?.ok === false) throw built.error;
    if (first?.ok === false) throw first.error;
    const { table } = build;
    if (table.length === 0 && this.options.type === 'inner') return;
    const pairs = newPairs();
    const fetched = first?.value ?? [];
    for (;;) {
      const chunk = fetched.length > 0 ? fetched.shift() : yield* fetch();
      if (chunk === undefined) return;
      for (const part of pagesOf(chunk, PROBED_ROWS)) {
        const lookUp = table.probe(ctx, part, this.outer.keys);
        const joiner = this.joiner(ctx, part, this.wanted[0]);
        // Reading a row already paid for one match; only further matches cost CPU time.
        let prepaid = part.length;
        for (table.match(lookUp, pairs); pairs.count > 0; table.match(lookUp, pairs)) {
          const more = pairs.count - prepaid;
          prepaid = Math.max(0, -more);
          if (more > 0) yield* spendCpu(ctx, more);
          yield joiner.pairs(pairs.probe, yield* build.rows.gather(pairs.build, pairs.count));
        }
        stats.probeUs = ctx.clockUs - beganUs;
        yield* pagesOf(joiner.remaining());
      }
      if (ctx.memory.audit?.isDue(build)) build.auditAgain();
    }
  }
}

/** The responses that fill one of TiDB's chunks, followed by undefined if the input has ended. */
function* firstChunks(fetch: () => Wait<Chunk | undefined>): Wait<(Chunk | undefined)[]> {
  const chunks: (Chunk | undefined)[] = [];
  for (let rows = 0; rows < MAX_CHUNK_ROWS; ) {
    const chunk = yield* fetch();
    chunks.push(chunk);
    rows += chunk?.length ?? MAX_CHUNK_ROWS;
  }
  return chunks;
}

function* fetchProbe(
  ctx: StatementContext,
  probe: Executor,
  build: HashJoinBuild,
  stats: HashJoinStats,
  beganUs: number,
): Wait<Chunk | undefined> {
  const fetchStartUs = ctx.clockUs;
  const chunk = yield* probe.next();
  // An empty probe side ends the join, so the build can stop.
  build.isNeeded ??= chunk !== undefined;
  stats.probeFetchUs += ctx.clockUs - fetchStartUs;
  stats.probeUs = ctx.clockUs - beganUs;
  return chunk;
}

/**
 * The build side of a hash join: a row container, which can spill, and a hash table, which stays in
 * memory and is tracked only from v6.1.
 */
class HashJoinBuild {
  readonly table: BuildTable;
  readonly tracker: Tracker;
  readonly rows: SpillableRows;
  /** Undefined until the probe side has answered. */
  isNeeded: boolean | undefined = undefined;
  private readonly bytes: HashTableBytes | undefined;

  constructor(
    private readonly ctx: StatementContext,
    id: number,
    { plan, keys }: JoinSide,
    wanted: readonly boolean[],
  ) {
    const { memory, tableBytes } = ctx;
    this.tracker = memory.newExecutorTracker(id);
    const disk = memory.newDiskTracker(id);
    const container = new RowContainer(
      plan.types,
      memory,
      this.tracker,
      disk,
      LABEL_BUILD_SIDE,
      ctx.costs.bufferScale,
    );
    this.rows = new SpillableRows(container, wanted);
    this.bytes = tableBytes.joinBucket === 0 ? undefined : new HashTableBytes(tableBytes);
    this.table = new BuildTable(keys, this.bytes);
  }

  /** Reads the build side to its end, or until it is no longer needed. */
  *read(input: Executor, stats: HashJoinStats): Wait<undefined> {
    const { ctx, rows, bytes } = this;
    const beganUs = ctx.clockUs;
    rows.container.enableSpill('HashJoin');
    while (this.isNeeded !== false) {
      const fetchStartUs = ctx.clockUs;
      const chunk = yield* input.next();
      stats.buildFetchUs += ctx.clockUs - fetchStartUs;
      if (chunk === undefined) break;
      for (const page of pagesOf(chunk)) {
        if (rows.container.spilling && ctx.bugs.has('mem.spill.rowContainerRace')) continue;
        yield* rows.add(page);
        this.table.add(ctx, page);
        if (bytes !== undefined) yield* this.tracker.consume(bytes.takeGrowth());
      }
    }
    stats.buildUs = ctx.clockUs - beganUs;
    const point = 'at the end of its input';
    const { table, tracker } = this;
    ctx.memory.audit?.compare('join-table', tracker, heldTableBytes(table, ctx.tableBytes), point);
    rows.container.audit(point);
  }

  /** The table and the rows stay tracked for as long as they are probed. */
  auditAgain(): void {
    this.ctx.memory.audit?.compareAgain(this.tracker, 'while returning rows');
    this.rows.container.audit('while returning rows');
  }
}

/**
 * Details of a hash join in EXPLAIN ANALYZE; all times are virtual and in µs. Source: TiDB
 * `executor/join.go`, `hashJoinRuntimeStats`.
 */
class HashJoinStats implements RuntimeDetail {
  /** Time until the build was complete. */
  buildUs = 0;
  /** The part of `buildUs` spent waiting for rows. */
  buildFetchUs = 0;
  /** Time until the last probe. */
  probeUs = 0;
  /** The part of `probeUs` spent waiting for rows. */
  probeFetchUs = 0;
  /** `tidb_executor_concurrency`. */
  concurrency = 1;

  toString(): string {
    const build = [
      `total:${formatRounded(this.buildUs)}`,
      `fetch:${formatRounded(this.buildFetchUs)}`,
      `build:${formatRounded(this.buildUs - this.buildFetchUs)}`,
    ];
    const probe = [
      `concurrency:${this.concurrency}`,
      `total:${formatRounded(this.probeUs * this.concurrency)}`,
      `max:${formatRounded(this.probeUs)}`,
      `probe:${formatRounded((this.probeUs - this.probeFetchUs) * this.concurrency)}`,
      `fetch:${formatRounded(this.probeFetchUs * this.concurrency)}`,
    ];
    return `build_hash_table:{${build.join(', ')}}, probe:{${probe.join(', ')}}`;
  }
}

/** For the memory audit: the size of a join's hash table, from a walk over its entries. */
function heldTableBytes(table: BuildTable, { tracksJoinTable, joinBucket }: TableBytes) {
  if (!tracksJoinTable) return 0;
  const keysByShard = new Int32Array(SHARDS);
  let entries = 0;
  table.forEachEntry((hash, isFirstOfKey) => {
    entries++;
    if (isFirstOfKey) (keysByShard[(hash >>> 0) % SHARDS] as number)++;
  });
  let capacity = 0;
  for (let slice = FIRST_SLICE; capacity < entries; slice = Math.min(LARGEST_SLICE, 2 * slice)) {
    capacity += slice;
  }
  return capacity * ENTRY_BYTES + joinBucket * sumOf(keysByShard, extraBuckets);
}
