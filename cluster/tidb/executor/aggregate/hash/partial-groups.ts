import type { Column } from '../../../../shared/columns/column.ts';
import { type Chunk, MAX_CHUNK_ROWS } from '../../../chunk.ts';
import { cached } from '../../cached.ts';
import type { StatementContext } from '../../context.ts';
import { take } from '../../rows/columns.ts';
import { Grouping, type GroupingSpec, nameOf } from '../grouping.ts';
import { aggMap, type GroupBytes, GroupMeter, type Growth } from './hash-agg-bytes.ts';

/** What a partial worker's groups depend on, beside their rows. */
export interface GroupParts {
  readonly ctx: StatementContext;
  readonly spec: GroupingSpec;
  readonly bytes: GroupBytes;
  /** Number of partial workers, and of final ones. */
  readonly concurrency: number;
}

/** What came of a store's answer in a worker that had no other groups. */
interface Digest {
  readonly growth: Growth;
  /** The groups of each destination, by the number of destinations. */
  readonly shares: Map<number, Chunk[]>;
}

/**
 * By the columns of an answer, then by aggregation. Stores answer with the very same columns while
 * a region's rows stay as they are (`tikv/reading/bulk-scan.ts`).
 */
const DIGESTS = new WeakMap<readonly Column[], Map<string, Digest>>();

/** The groups of a partial worker, until it hands them over or spills them. */
export class PartialGroups {
  count = 0;
  /** Bytes of the maps and of their content, but for the slices of results. */
  total = 0;
  private readonly grouping: Grouping;
  private readonly meter: GroupMeter;
  private readonly maps: number;
  /** Of the only chunk so far, if that is a long answer. */
  private digest: Digest | undefined = undefined;
  /** That chunk, while its digest says all that is needed. */
  private skipped: Chunk | undefined = undefined;

  constructor(private readonly parts: GroupParts) {
    const { spec, bytes, concurrency } = parts;
    this.maps = bytes.tables.mapPerFinalWorker ? concurrency : 1;
    const maps = Array.from({ length: this.maps }, () => aggMap(bytes.tables));
    this.grouping = new Grouping(spec);
    this.meter = new GroupMeter(bytes, this.grouping, maps, true);
  }

  add(chunk: Chunk, keys: Column[]): Growth {
    this.catchUp();
    this.digest = this.count === 0 ? this.digestOf(chunk, keys) : undefined;
    const growth = this.digest?.growth ?? this.takeIn(chunk, keys);
    this.count += growth.groups;
    this.total += growth.buckets + growth.keys + growth.states;
    return growth;
  }

  /** Keys and partial results for each destination, by the hash of the key; to be read only. */
  shares(destinations: number): readonly Chunk[] {
    if (this.count === 0) return [];
    return cached(this.digest?.shares ?? new Map<number, Chunk[]>(), destinations, () => {
      this.catchUp();
      const { ctx, bytes } = this.parts;
      const { grouping, count } = this;
      const { routes, sizes } = bytes.codec.routes(
        grouping.keyRows.columns,
        0,
        count,
        destinations,
      );
      const partials = grouping.partials(ctx);
      return byRoute(routes, sizes).map((rows) => take(partials, rows, 0, rows.length));
    });
  }

  private digestOf(chunk: Chunk, keys: Column[]): Digest | undefined {
    const { spec, bytes } = this.parts;
    const name = spec.merges && chunk.length > MAX_CHUNK_ROWS ? nameOf(spec) : undefined;
    if (name === undefined) return undefined;
    const digests = cached(DIGESTS, chunk.columns, () => new Map<string, Digest>());
    this.skipped = chunk;
    const charges = [this.maps, bytes.states, bytes.functions, bytes.keptStrings];
    return cached(digests, `${name} ${charges}`, () => {
      this.skipped = undefined;
      return { growth: this.takeIn(chunk, keys), shares: new Map() };
    });
  }

  private catchUp(): void {
    const { skipped, grouping } = this;
    this.skipped = undefined;
    if (skipped !== undefined) this.takeIn(skipped, grouping.keysOf(this.parts.ctx, skipped));
  }

  private takeIn(chunk: Chunk, keys: Column[]): Growth {
    return this.meter.grown(this.grouping.add(this.parts.ctx, chunk, keys));
  }
}

/** The groups of each destination, in order. */
function byRoute(routes: Uint8Array, sizes: Int32Array): Int32Array[] {
  const groups = new Int32Array(routes.length);
  const nexts = new Int32Array(sizes.length);
  for (let to = 1; to < sizes.length; to++) {
    nexts[to] = (nexts[to - 1] as number) + (sizes[to - 1] as number);
  }
  for (let at = 0; at < routes.length; at++) groups[(nexts[routes[at] as number] as number)++] = at;
  return Array.from(nexts, (end, to) => groups.subarray(end - (sizes[to] as number), end));
}
