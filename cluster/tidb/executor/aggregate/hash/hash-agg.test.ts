import { expect, test } from 'vitest';
import {
  ChunkSourcePlan,
  chunkOf,
  columnAt,
  runOperator,
} from '../../../../../testing/sql/operator-world.ts';
import { NumberColumn } from '../../../../shared/columns/column.ts';
import type { Chunk } from '../../../chunk.ts';
import { BIGINT, TEXT } from '../../../schema/catalog-type.ts';
import { type Aggregate, aggregateType } from '../aggregate.ts';
import { HashAgg } from './hash-agg.ts';

function max(column: number): Aggregate {
  const args = [columnAt(column, BIGINT)];
  return { name: 'MAX', distinct: false, args, separator: ',', type: aggregateType('MAX', args) };
}

const COUNT: Aggregate = { name: 'COUNT', distinct: false, args: [], separator: ',', type: BIGINT };

/** Chunks of one integer column: 0, 1, 2, … */
function* counting(rows: number, chunkRows = 1024): Iterable<Chunk> {
  for (let at = 0; at < rows; at += chunkRows) {
    const column = new NumberColumn(chunkRows);
    const length = Math.min(chunkRows, rows - at);
    for (let row = 0; row < length; row++) column.push(at + row);
    yield { columns: [column], length };
  }
}

/** A source whose long chunks are either passed on whole or split at the usual size. */
class WholeSource extends ChunkSourcePlan {
  private readonly whole: boolean;

  constructor(whole: boolean, chunks: () => Iterable<Chunk>) {
    super([BIGINT], 1, chunks);
    this.whole = whole;
  }

  override get returnsLongChunks(): boolean {
    return this.whole;
  }
}

test('each group gets its maximum, for any number of workers', () => {
  const rows = Array.from({ length: 5000 }, (_, i) => [`k${i % 7}`, (i * 37) % 1000] as const);
  const source = new ChunkSourcePlan([TEXT, BIGINT], 5000, () => [chunkOf([TEXT, BIGINT], rows)]);
  const results = [1, 2, 5].map((concurrency) => {
    const agg = new HashAgg(source, [columnAt(0, TEXT)], [max(1), COUNT], '');
    const run = runOperator(agg, { concurrency });
    expect(run.error).toBeUndefined();
    expect(run.left).toEqual([0, 0, 0]);
    return [...run.rows].sort();
  });
  expect(results[0]).toHaveLength(7);
  expect(results[0]?.[0]).toMatch(/^"k0" "9\d\d" "715"$/);
  expect(results[1]).toEqual(results[0]);
  expect(results[2]).toEqual(results[0]);
});

test('in spill mode unknown groups go to disk and are aggregated in the next round', () => {
  const source = new ChunkSourcePlan([BIGINT], 50_000, () => counting(50_000));
  const agg = new HashAgg(source, [columnAt(0, BIGINT)], [COUNT], '', { kept: [false] });
  const run = runOperator(agg, { concurrency: 1, quota: 1_400_000 });
  expect(run.error).toBeUndefined();
  expect(run.rows).toHaveLength(50_000);
  expect(new Set(run.rows)).toEqual(new Set(['"1"']));
  expect(run.actions).toEqual(Array.from({ length: 7 }, () => 'agg-spill'));
  expect(run.left).toEqual([0, 0, 0]);
});

test('from v8.0 parallel workers spill together, and partitions are merged one by one', () => {
  const source = new ChunkSourcePlan([BIGINT], 90_000, () => counting(90_000));
  const agg = new HashAgg(source, [columnAt(0, BIGINT)], [COUNT, max(0)], '');
  const free = runOperator(agg, { profile: 'v8.5.0' });
  const run = runOperator(agg, { profile: 'v8.5.0', quota: 14_500_000 });
  expect(run.error).toBeUndefined();
  expect(new Set(run.actions)).toEqual(new Set(['agg-spill']));
  expect([...run.rows].sort()).toEqual([...free.rows].sort());
  expect(run.left).toEqual([0, 0, 0]);
  expect(run.peak(0).memory).toBeLessThan(14_500_000);
  expect(run.peak(0).disk).toBeGreaterThan(90_000 * 24);
});

test('region-sized chunks exceed the quota before a spill can start', () => {
  const [small, whole] = [false, true].map((givesWhole) => {
    const source = new WholeSource(givesWhole, () => counting(90_000, 9000));
    const agg = new HashAgg(source, [columnAt(0, BIGINT)], [COUNT, max(0)], '');
    return runOperator(agg, { profile: 'v8.5.0', quota: 14_500_000 });
  });
  expect(small?.error).toBeUndefined();
  expect(whole?.error).toMatchObject({ code: 8175 });
  expect(whole?.actions.at(0)).toBe('agg-spill');
  expect(whole?.left).toEqual([0, 0, 0]);
});

test('a group costs an entry in every worker that sees it', () => {
  const held = (chunks: number): number => {
    const source = new ChunkSourcePlan([BIGINT], 1024, function* () {
      for (let at = 0; at < chunks; at++) yield* counting(1024);
    });
    const agg = new HashAgg(source, [columnAt(0, BIGINT)], [COUNT], '');
    return runOperator(agg, { profile: 'v8.5.0' }).peak(0).memory as number;
  };
  expect(held(5)).toBeGreaterThan(4 * held(1));
  expect(held(5)).toBeLessThan(5 * held(1));
});

test('SUM over integers uses as much memory as on real servers, which cast to DECIMAL', () => {
  const args = [columnAt(0, BIGINT)];
  const type = aggregateType('SUM', args);
  const agg = new HashAgg(
    new ChunkSourcePlan([BIGINT], 100_000, () => counting(100_000)),
    [],
    [{ name: 'SUM', distinct: false, args, separator: ',', type }],
    '',
  );
  for (const [profile, kilobytes] of [
    ['v5.5.0-nightly', 486.5],
    ['v6.5.0', 568.2],
    // Measured on v8.5.3. The first release of v8.5 tracked one chunk per worker twice.
    ['v8.5.0', 540.1],
  ] as const) {
    const held = (runOperator(agg, { profile }).peak(0).memory as number) / 1024;
    expect(Math.abs(held / kilobytes - 1)).toBeLessThan(0.01);
  }
});

/** The cross product of three columns of 64 values, each two bytes long in a key. */
function* crossProduct(): Iterable<Chunk> {
  for (let at = 0; at < 2 ** 18; at += 1024) {
    const columns = [12, 6, 0].map((shift) => {
      const column = new NumberColumn(1024);
      for (let row = at; row < at + 1024; row++) column.push(1000 + ((row >> shift) & 63));
      return column;
    });
    yield { columns, length: 1024 };
  }
}

test('the example in TiDB’s manual, at 1/64 scale: 1.13 GB in memory, 600.0 MB on disk', () => {
  const types = [BIGINT, BIGINT, BIGINT];
  const source = new ChunkSourcePlan(types, 2 ** 18, crossProduct);
  const keys = types.map((type, at) => columnAt(at, type));
  const agg = new HashAgg(source, keys, [COUNT], '', { kept: [false, false, false] });
  let rows = 0;
  const sink = (chunk: Chunk) => {
    rows += chunk.length;
  };
  const run = runOperator(agg, { concurrency: 1, quota: 2 ** 24, cancels: false, sink });
  const { memory = 0, disk } = run.peak(0);
  expect(rows).toBe(2 ** 18);
  // Memory holds the groups that fit in the buckets, plus the one that doubled them.
  const [all, known] = [2 ** 18, 6.5 * 2 ** 14 + 1];
  expect(disk).toBe(48 * (all - known + (all - 2 * known)));
  expect((64 * memory) / 2 ** 30).toBeCloseTo(1.13, 1);
  expect(run.actions.filter((action) => action === 'agg-spill')).toHaveLength(2);
});
