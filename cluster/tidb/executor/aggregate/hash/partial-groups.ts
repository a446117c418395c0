import { cached } from '../../../../shared/cached.ts';
import type { Column } from '../../../../shared/columns/column.ts';
import { type Chunk, MAX_CHUNK_ROWS } from '../../../chunk.ts';
import type { StatementContext } from '../../context.ts';
import { MapBuckets } from '../../go-map-bytes.ts';
import { computeColumn, pagesOf, RowBuffer, take, view } from '../../rows/columns.ts';
import { nameOf } from '../bulk-grouping.ts';
import { GroupTable } from '../group-table.ts';
import { CACHED_ROWS, Grouping, type GroupingSpec } from '../grouping.ts';
import { type GroupBytes, GroupMeter, type Growth } from './hash-agg-bytes.ts';

/** Parts of an aggregation that a partial worker's groups depend on. */
export interface GroupParts {
  readonly ctx: StatementContext;
  readonly spec: GroupingSpec;
  readonly bytes: GroupBytes;
  /** Number of partial workers, and of final ones. */
  readonly concurrency: number;
}

/** A store's long answer, in which no key comes twice: it needs no map. */
interface Digest {
  readonly partials: Chunk;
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
  /** All that came so far, while the grouping has not been needed. */
  private readonly answers: (Digest & { readonly chunk: Chunk })[] = [];
  /** Of several answers: all keys, and the groups that the first one lacks. */
  private seen: GroupTable | undefined = undefined;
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
      ? this.addAnswer(chunk, digest)
      : this.meter.grown(this.grouped().add(this.parts.ctx, chunk, keys));
    this.count += growth.groups;
    this.total += growth.buckets + growth.keys + growth.states;
    return growth;
  }

  /** Keys and partial results for each destination, by the hash of the key; to be read only. */
  shares(destinations: number): readonly Chunk[] {
    if (this.answers.length === 1) return this.sharesOf(this.answers[0] as Digest, destinations);
    const grouping = this.grouped();
    grouping.table.close();
    return this.divided(grouping.partials(this.parts.ctx), destinations);
  }

  /**
   * The same for final workers, in batches. Several answers are not merged for that: a batch has
   * each group as it first came, and the later answers are `repeats`, which open no group.
   */
  handOver(destinations: number): { batches: Chunk[]; repeats: Chunk[] }[] {
    const ofAnswers = this.answers.map((digest) => this.sharesOf(digest, destinations));
    const [first = this.shares(destinations), ...others] = ofAnswers;
    const later = this.divided(this.later, destinations);
    this.seen?.close();
    return first.map((share, to) => ({
      batches: batchesOf(share, later[to]),
      repeats: others.map((shares) => shares[to] as Chunk),
    }));
  }

  private addAnswer(chunk: Chunk, digest: Digest): Growth {
    const { answers, later } = this;
    if (answers.push({ ...digest, chunk }) === 1) return this.measured(digest.partials, 0);
    const before = later.length;
    const unseen = this.seen === undefined ? answers : [digest];
    this.seen ??= new GroupTable(this.parts.spec.keys.map(({ type }) => type));
    for (const [i, { partials }] of unseen.entries()) {
      for (const page of pagesOf(partials, CACHED_ROWS)) {
        const opened = this.seen.assign(page.columns.slice(0, 1), page.length);
        if (i === unseen.length - 1) later.append(page, this.seen.fresh, opened);
      }
    }
    return this.measured(later, before);
  }

  /** Bytes of the groups from `first` on. */
  private measured({ columns, length }: Chunk, first: number): Growth {
    return this.meter.grown({ opened: length - first, count: length }, columns.slice(0, 1));
  }

  /** The grouping, with all that came; their bytes have been counted. */
  private grouped(): Grouping {
    if (this.answers.length === 0) return this.grouping;
    this.grouping.expect(this.count);
    for (const { chunk } of this.answers.splice(0)) this.grouping.addAll(this.parts.ctx, chunk);
    this.later = new RowBuffer();
    return this.grouping;
  }

  private sharesOf({ partials, shares }: Digest, destinations: number): Chunk[] {
    return cached(shares, destinations, () => this.divided(partials, destinations));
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
    const { ctx, spec } = this.parts;
    const { length } = chunk;
    if (!spec.merges || length <= MAX_CHUNK_ROWS || key?.kind !== 'string') return undefined;
    const name = this.grouping.count === 0 ? nameOf(spec, key.dictionary) : undefined;
    // A repeated group would be counted twice.
    const counts = this.count > 0 && spec.aggregates.some((each) => each.name === 'COUNT');
    if (name === undefined || counts) return undefined;
    const digests = cached(DIGESTS, chunk.columns, () => new Map<string, Digest | undefined>());
    return cached(digests, name, () => {
      if (!ascends(key.codes, length)) return undefined;
      const args = spec.aggregates.flatMap((aggregate) => aggregate.args);
      const columns = [key, ...args.map((arg) => computeColumn(ctx, arg, chunk))];
      return { partials: { columns, length }, shares: new Map() };
    });
  }
}

/** The pages of a share and of `more` behind it; only the last of the former is copied. */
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

/** The groups in order of their destinations, each of which goes on at its place in `nexts`. */
function byRoute(routes: Uint8Array, nexts: Int32Array): Int32Array {
  const groups = new Int32Array(routes.length);
  for (let at = 0; at < routes.length; at++) groups[(nexts[routes[at] as number] as number)++] = at;
  return groups;
}
