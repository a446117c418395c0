import { describe, expect, test } from 'vitest';
import { type AggregationStage, prefersHash } from './aggregation-cost.ts';

/** Both stages of `SELECT key, MAX(x) … GROUP BY key` over a table. */
function stages(rows: number, groups: number): AggregationStage[] {
  const common = { groups, aggregates: [{ name: 'MAX', distinct: false }] as const, keys: 1 };
  return [
    { ...common, rows: groups, keptKeys: 1, rowBytes: 40, inStores: false },
    { ...common, rows, keptKeys: 0, rowBytes: 40, inStores: true },
  ];
}

describe('Hashing wins over streaming', () => {
  test.each([
    [2, 8000, true],
    [2, 45, true],
    [2, 35, false],
    [1, 14, true],
    [1, 11, false],
  ] as const)('in model %i with one row for each of %i keys: %s', (model, keys, hashes) => {
    expect(prefersHash(stages(keys, keys), { model, concurrency: 5 })).toBe(hashes);
  });

  test.each([
    [2, 3, false],
    [2, 4, true],
    [1, 1, false],
    [1, 2, true],
  ] as const)('in model %i with %i workers: %s', (model, concurrency, hashes) => {
    expect(prefersHash(stages(10_000, 8000), { model, concurrency })).toBe(hashes);
  });
});
