import { cached } from '../../../../../base/cached.ts';
import type { Column, StringColumn } from '../../../../shared/columns/column.ts';
import { sharedAggregation } from '../../../../shared/columns/column-view.ts';
import type { Dictionary } from '../../../../shared/columns/dictionary.ts';
import type { Derived } from '../../../../shared/columns/shared-array.ts';
import { type Chunk, MAX_CHUNK_ROWS } from '../../../chunk.ts';
import { RowBuffer, take } from '../../../row-buffer.ts';
import type { StatementContext } from '../../context.ts';
import { MapBuckets } from '../../go-map-bytes.ts';
import { CodeSet } from '../../rows/code-set.ts';
import { computeColumn, pagesOf, view } from '../../rows/columns.ts';
import { groupingSignature } from '../bulk-grouping.ts';
import { CACHED_ROWS, Grouping, type GroupingSpec } from '../grouping.ts';
import { type GroupBytes, GroupMeter, type Growth } from './hash-agg-bytes.ts';
import { partialMapsBytes } from './held-groups.ts';

/** Parts of an aggregation that a partial worker's groups depend on. */
export interface GroupParts {
  readonly ctx: StatementContext;
  readonly spec: GroupingSpec;
  readonly bytes: GroupBytes;
  /** Number of partial workers, and of final ones. */
  readonly concurrency: number;
}

/** A long store response with no duplicate keys, which therefore needs no hash map. */
interface Digest {
  readonly partials: SplitRows;
  readonly keys: SplitRows;
}

/** Rows with their cached partitions, by the number of destinations. */
interface SplitRows extends Chunk {
  readonly shares: Map<number, Chunk[]>;
}

interface CachedDigest {
  /** The columns of the response that it was made from. */
  readonly columns: readonly Column[];
  readonly digest: Digest | undefined;
}

/** Cached on the key column of a response, by the aggregation's signature. */
const DIGESTS: Derived<Map<string, CachedDigest>> = { create: () => new Map() };

/** The groups of a partial worker, until it shuffles or spills them. */
export class PartialGroups {
  count = 0;
  private readonly grouping: Grouping;
  private readonly meter: GroupMeter;
  /** The responses so far, as long as all are digests and `grouping` is unused. */
  private readonly responses: (Digest & { readonly chunk: Chunk })[] = [];
  /** With several responses: all keys seen; `later` holds those that the first one lacks. */
  private readonly seen = new CodeSet();
  private later = new RowBuffer();

  constructor(private readonly parts: GroupParts) {
    const { tables } = parts.bytes;
    const length = tables.mapPerFinalWorker ? parts.concurrency : 1;
    const maps = Array.from({ length }, () => new MapBuckets(tables.aggBucket));
    this.grouping = new Grouping(parts.spec);
    this.meter = new GroupMeter(parts.bytes, this.grouping, maps, true);
  }

  add(chunk: Chunk, keys: Column[]): Growth {
    const digest = this.digestOf(chunk, keys);
    const growth = digest
      ? this.addResponse(chunk, digest)
      : this.meter.grown(this.grouped().add(this.parts.ctx, chunk, keys));
    this.count += growth.groups;
    return growth;
  }

  /** Keys and partial results, partitioned by key hash. The result must not be modified. */
  shares(destinations: number): readonly Chunk[] {
    const [first, second] = this.responses;
    if (first && !second) return this.sharesOf(first.partials, destinations);
    const grouping = this.grouped();
    grouping.table.close();
    return this.divided(grouping.partials(this.parts.ctx), destinations);
  }

  /** Only the keys, in the same batches as `shares`, without merging the responses. */
  keyBatches(destinations: number): Chunk[][] {
    const { responses, grouping } = this;
    grouping.table.close();
    const later = this.divided(this.later, destinations);
    const shares = responses[0]
      ? this.sharesOf(responses[0].keys, destinations)
      : this.divided(grouping.keyRows, destinations);
    return shares.map((share, to) => batchesOf(share, later[to]));
  }

  /** Keys and partial results; a key may be in more than one chunk. */
  partials(): Chunk[] {
    if (this.responses.length === 0) return [this.grouping.partials(this.parts.ctx)];
    return this.responses.map(({ partials }) => partials);
  }

  /** For the memory audit: the bytes of the maps and their contents, recomputed. */
  countBytes(): number {
    const { responses, grouping, later } = this;
    const keys = responses[0] ? [responses[0].keys, later] : [grouping.keyRows];
    return partialMapsBytes(this.parts, keys) + grouping.countValueBytes();
  }

  /** The dictionary of the first key, if it is a string. */
  get dictionary(): Dictionary | undefined {
    const [key] = (this.responses[0]?.keys ?? this.grouping.keyRows).columns;
    return key?.kind === 'string' ? key.dictionary : undefined;
  }

  private addResponse(chunk: Chunk, digest: Digest): Growth {
    const { responses, later, seen } = this;
    if (responses.push({ ...digest, chunk }) === 1) return this.measured(digest.keys, 0);
    const before = later.length;
    const unseen = responses.length === 2 ? responses : [digest];
    for (const [i, { keys }] of unseen.entries()) {
      for (const page of pagesOf(keys, CACHED_ROWS)) {
        const { codes, dictionary } = page.columns[0] as StringColumn;
        const opened = seen.add(codes, page.length, dictionary.strings.length);
        if (i === unseen.length - 1) later.append(page, seen.fresh, opened);
      }
    }
    return this.measured(later, before);
  }

  /** Bytes of the groups from `first` on. */
  private measured({ columns, length }: Chunk, first: number): Growth {
    return this.meter.grown({ opened: length - first, count: length }, columns);
  }

  /** Adds the pending responses to the grouping and returns it. Their bytes are already counted. */
  private grouped(): Grouping {
    if (this.responses.length === 0) return this.grouping;
    this.grouping.expect(this.count);
    for (const { chunk } of this.responses.splice(0)) this.grouping.addAll(this.parts.ctx, chunk);
    this.later = new RowBuffer();
    return this.grouping;
  }

  private sharesOf(rows: SplitRows, destinations: number): Chunk[] {
    return cached(rows.shares, destinations, () => this.divided(rows, destinations));
  }

  private divided(partials: Chunk, destinations: number): Chunk[] {
    if (partials.length === 0) return [];
    const { spec, bytes } = this.parts;
    const keys = partials.columns.slice(0, spec.keys.length);
    const { routes, sizes } = bytes.codec.routes(keys, 0, partials.length, destinations);
    const starts = new Int32Array(destinations + 1);
    for (const [to, size] of sizes.entries()) starts[to + 1] = (starts[to] as number) + size;
    const sorted = take(partials, byRoute(routes, starts.slice()), 0, partials.length);
    return Array.from(sizes, (size, to) => view(sorted, starts[to] as number, size));
  }

  private digestOf(chunk: Chunk, [key]: Column[]): Digest | undefined {
    const { spec } = this.parts;
    const { length } = chunk;
    if (!spec.merges || length <= MAX_CHUNK_ROWS || key?.kind !== 'string') return undefined;
    const name = this.grouping.count === 0 ? groupingSignature(spec, key.dictionary) : undefined;
    if (name === undefined || (this.dictionary ?? key.dictionary) !== key.dictionary)
      return undefined;
    const digests = sharedAggregation(key, 0, length)?.get(DIGESTS);
    const known = digests?.get(name);
    if (known?.columns === chunk.columns) return known.digest;
    const digest = ascends(key.codes, length) ? this.newDigest(chunk, key) : undefined;
    digests?.set(name, { columns: chunk.columns, digest });
    return digest;
  }

  private newDigest(chunk: Chunk, key: Column): Digest {
    const { ctx, spec } = this.parts;
    const { length } = chunk;
    const args = spec.aggregates.flatMap((aggregate) => aggregate.args);
    const columns = [key, ...args.map((arg) => computeColumn(ctx, arg, chunk))];
    return {
      partials: { columns, length, shares: new Map() },
      keys: { columns: [key], length, shares: new Map() },
    };
  }
}

/** The pages of `share` followed by `more`. Only the last page of `share` is copied. */
function batchesOf(share: Chunk, more: Chunk | undefined): Chunk[] {
  const pages = [...pagesOf(share)];
  if (more === undefined) return pages;
  const rest = new RowBuffer();
  for (const part of [...pages.splice(-1), more]) rest.append(part);
  return [...pages, ...pagesOf(rest)];
}

function ascends(codes: Int32Array, length: number): boolean {
  let row = 1;
  while (row < length && (codes[row - 1] as number) < (codes[row] as number)) row++;
  return row === length;
}

/** Counting sort of the groups by destination; `nexts` holds each destination's next index. */
function byRoute(routes: Uint8Array, nexts: Int32Array): Int32Array {
  const groups = new Int32Array(routes.length);
  for (let at = 0; at < routes.length; at++) groups[(nexts[routes[at] as number] as number)++] = at;
  return groups;
}
