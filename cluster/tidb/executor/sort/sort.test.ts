import { expect, test } from 'vitest';
import {
  ChunkSourcePlan,
  chunkOf,
  columnAt,
  runOperator,
} from '../../../../testing/sql/operator-world.ts';
import type { Stored } from '../../../shared/key.ts';
import { BIGINT, TEXT } from '../../schema/catalog-type.ts';
import { HashAgg } from '../aggregate/hash/hash-agg.ts';
import type { Compiled } from '../context.ts';
import { Sort } from './sort.ts';
import { TopN } from './top-n.ts';

const TYPES = [BIGINT, TEXT];

/** Rows in chunks of `chunkRows`. */
function source(rows: readonly (readonly Stored[])[], chunkRows = 1024): ChunkSourcePlan {
  return new ChunkSourcePlan(TYPES, rows.length, function* () {
    for (let at = 0; at < rows.length; at += chunkRows) {
      yield chunkOf(TYPES, rows.slice(at, at + chunkRows));
    }
  });
}

function scrambled(count: number): [number | null, string][] {
  return Array.from({ length: count }, (_, at) => [
    at % 50 === 0 ? null : (at * 7919) % 1000,
    `row ${at}`,
  ]);
}

function literal(value: number): Compiled {
  return { type: BIGINT, evaluate: () => value, column: undefined, constant: true };
}

const BY_FIRST = [{ compiled: columnAt(0, BIGINT), descending: false }];
const BY_FIRST_DOWN = [{ compiled: columnAt(0, BIGINT), descending: true }];

test('the sort is stable and puts NULL first', () => {
  const rows: [number | null, string][] = [
    [3, 'a'],
    [null, 'b'],
    [1, 'c'],
    [3, 'd'],
    [null, 'e'],
  ];
  const up = runOperator(new Sort(source(rows), BY_FIRST));
  expect(up.rows.map((row) => row.at(-2))).toEqual(['b', 'e', 'c', 'a', 'd']);
  const down = runOperator(new Sort(source(rows), BY_FIRST_DOWN));
  expect(down.rows.map((row) => row.at(-2))).toEqual(['a', 'd', 'c', 'b', 'e']);
});

test('over the quota, partitions are sorted, spilled and merged to the same result', () => {
  for (const keys of [BY_FIRST, BY_FIRST_DOWN]) {
    const sort = new Sort(source(scrambled(20_000)), keys);
    const free = runOperator(sort);
    const run = runOperator(sort, { quota: 150_000 });
    expect(run.error).toBeUndefined();
    expect(run.rows).toEqual(free.rows);
    expect(run.actions.length).toBeGreaterThan(2);
    expect(new Set(run.actions)).toEqual(new Set(['sort-spill']));
    expect(run.left).toEqual([0, 0, 0]);
    expect(run.peak(0).memory).toBeLessThan(2 * 150_000);
  }
});

test('a sort that holds no more than a tenth of the quota is not worth spilling', () => {
  const agg = new HashAgg(
    source(scrambled(3000)),
    [columnAt(1, TEXT), columnAt(0, BIGINT)],
    [],
    '',
  );
  const run = runOperator(new Sort(agg, BY_FIRST), { quota: 100_000 });
  expect(run.actions).toEqual(['cancel']);
  expect(run.error).toMatchObject({ code: 1105 });
  expect(run.left).toEqual([0, 0, 0]);
});

test('chunks are tracked by capacity, and row pointers too from v6.1', () => {
  const sort = new Sort(source(scrambled(1024).map(([, text]) => [1, text])), BY_FIRST);
  const old = runOperator(sort).peak(0).memory as number;
  const later = runOperator(sort, { profile: 'v6.5.0' }).peak(0).memory as number;
  expect(later - old).toBe(8 * 1024);
});

test('a computed key is tracked with its rows by Sort and TopN, and is not returned', () => {
  const rows = source(scrambled(2048));
  const compiled = {
    type: TEXT,
    evaluate: () => 'x'.repeat(1000),
    column: undefined,
    constant: false,
  };
  const keys = [{ compiled, descending: false }, ...BY_FIRST];
  const plain = runOperator(new Sort(rows, BY_FIRST));
  const all = { offset: undefined, count: literal(2048) };
  for (const plan of [new Sort(rows, keys), new TopN(rows, keys, all, '')]) {
    const run = runOperator(plan);
    expect(run.rows).toEqual(plain.rows);
    expect(run.peak(0).memory).toBeGreaterThan(2048 * 1000);
  }
});

test('TopN returns the same rows as a full sort, and holds only those', () => {
  const rows = scrambled(30_000);
  const whole = runOperator(new Sort(source(rows), BY_FIRST));
  const window = { offset: literal(600), count: literal(10) };
  const limited = new TopN(source(rows), BY_FIRST, window, '');
  const run = runOperator(limited);
  expect(run.rows).toEqual(whole.rows.slice(600, 610));
  expect(run.left).toEqual([0, 0, 0]);
  expect(run.peak(0).memory as number).toBeGreaterThan(10_000);
  expect(run.peak(0).memory as number).toBeLessThan((whole.peak(0).memory as number) / 4);
});
