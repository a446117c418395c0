import { cached } from '../../../../shared/cached.ts';
import type { Column } from '../../../../shared/columns/column.ts';
import { type Chunk, MAX_CHUNK_ROWS } from '../../../chunk.ts';
import type { StatementContext } from '../../context.ts';
import type { MapBuckets } from '../../go-map-bytes.ts';
import { computeColumn, take } from '../../rows/columns.ts';
import { nameOf } from '../bulk-grouping.ts';
import { Grouping, type GroupingSpec } from '../grouping.ts';
import { aggMap, type GroupBytes, GroupMeter, type Growth } from './hash-agg-bytes.ts';

/** Parts of an aggregation that a partial worker's groups depend on. */
export interface GroupParts {
  readonly ctx: StatementContext;
  readonly spec: GroupingSpec;
  readonly bytes: GroupBytes;
  /** Number of partial workers, and of final ones. */
  readonly concurrency: number;
}

/** A store's long answer as the only groups of a worker: no key comes twice, so no map is made. */
interface Digest {
  readonly partials: Chunk;
  readonly growth: Growth;
  /** The groups of each destination, by the number of destinations. */
  readonly shares: Map<number, Chunk[]>;
}

/**
 * By the columns of an answer, then by aggregation. Stores answer with the very same columns while
 * a region's rows stay as they are (`tikv/reading/bulk-scan.ts`).
 */
const DIGESTS = new WeakMap<readonly Column[], Map<string, Digest | undefined>>();

/** The groups of a partial worker, until it hands them over or spills them. */
export class PartialGroups {
  count = 0;
  /** Bytes of the maps and of their content, but for the slices of results. */
  total = 0;
  private readonly grouping: Grouping;
  private readonly meter: GroupMeter;
  /** The only chunk so far, while its digest says all that is needed. */
  private only: { readonly chunk: Chunk; readonly digest: Digest } | undefined = undefined;

  constructor(private readonly parts: GroupParts) {
    this.grouping = new Grouping(parts.spec);
    this.meter = new GroupMeter(parts.bytes, this.grouping, this.newMaps(), true);
  }

  add(chunk: Chunk, keys: Column[]): Growth {
    const { grouping, meter, parts } = this;
    if (this.only !== undefined) meter.grown(grouping.add(parts.ctx, this.only.chunk));
    const digest = this.count === 0 ? this.digestOf(chunk, keys) : undefined;
    this.only = digest && { chunk, digest };
    const growth = digest?.growth ?? meter.grown(grouping.add(parts.ctx, chunk, keys));
    this.count += growth.groups;
    this.total += growth.buckets + growth.keys + growth.states;
    return growth;
  }

  /** Keys and partial results for each destination, by the hash of the key; to be read only. */
  shares(destinations: number): readonly Chunk[] {
    if (this.count === 0) return [];
    const { ctx, spec, bytes } = this.parts;
    const digest = this.only?.digest;
    return cached(digest?.shares ?? new Map<number, Chunk[]>(), destinations, () => {
      const partials = digest?.partials ?? this.grouping.partials(ctx);
      const keys = partials.columns.slice(0, spec.keys.length);
      const { routes, sizes } = bytes.codec.routes(keys, 0, this.count, destinations);
      return byRoute(routes, sizes).map((rows) => take(partials, rows, 0, rows.length));
    });
  }

  private digestOf(chunk: Chunk, [key]: Column[]): Digest | undefined {
    const { ctx, spec, bytes, concurrency } = this.parts;
    const { length } = chunk;
    if (!spec.merges || length <= MAX_CHUNK_ROWS || key?.kind !== 'string') return undefined;
    const name = nameOf(spec, key.dictionary);
    if (name === undefined) return undefined;
    const digests = cached(DIGESTS, chunk.columns, () => new Map<string, Digest | undefined>());
    return cached(digests, `${name} ${concurrency} ${bytes.functions}`, () => {
      if (!ascends(key.codes, length)) return undefined;
      const args = spec.aggregates.flatMap((aggregate) => aggregate.args);
      const columns = [key, ...args.map((arg) => computeColumn(ctx, arg, chunk))];
      const groups = { keyRows: { columns: [key], length }, valueBytes: 0 };
      const meter = new GroupMeter(bytes, groups, this.newMaps(), true);
      const growth = meter.grown({ opened: length, count: length });
      return { partials: { columns, length }, growth, shares: new Map() };
    });
  }

  private newMaps(): MapBuckets[] {
    const { tables } = this.parts.bytes;
    const length = tables.mapPerFinalWorker ? this.parts.concurrency : 1;
    return Array.from({ length }, () => aggMap(tables));
  }
}

function ascends(codes: Int32Array, length: number): boolean {
  let row = 1;
  while (row < length && (codes[row - 1] as number) < (codes[row] as number)) row++;
  return row === length;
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
