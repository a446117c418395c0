/**
 * Memory of HashAgg for the ledger's verification query at full scale: the latest row of each of a
 * million accounts. Uses the run-time accounting code, without creating any rows.
 */
import { expect, test } from 'vitest';
import { sizeClass } from '../../../memory/chunk-bytes.ts';
import { BIGINT, type SqlType } from '../../../schema/catalog-type.ts';
import { MapBuckets, TABLE_BYTES } from '../../go-map-bytes.ts';
import { type Aggregate, columnOf } from '../aggregate.ts';
import { groupBytes, KeyList, KeySet } from './hash-agg-bytes.ts';

const WORKERS = 5;
const TABLES = TABLE_BYTES['v5.5.0-nightly'];
const ACCOUNT_ID: SqlType = { ...BIGINT, kind: 'string', name: 'VARCHAR', length: 32 };
/** Average size of an account id, and of its group key. */
const ID_BYTES = 8.9;
const KEY_BYTES = 10.9;

const MAX_ID: Aggregate = {
  name: 'MAX',
  distinct: false,
  args: [columnOf(BIGINT, 1)],
  separator: ',',
  type: BIGINT,
};
const BYTES = groupBytes(
  { keys: [columnOf(ACCOUNT_ID, 0)], aggregates: [MAX_ID], merges: false },
  [true],
  TABLES,
);

/** Total MB (10^6 bytes) of the partial workers when each has seen `groups` groups. */
function partialMb(groups: number): number {
  const map = new MapBuckets(TABLES.aggBucket);
  map.add(groups);
  const bytes = map.bytes + groups * (BYTES.states + KEY_BYTES + ID_BYTES);
  return Math.round((WORKERS * bytes) / 1e6);
}

/** Total MB of the final workers while they list their keys, for `accounts` groups. */
function finalMb(accounts: number): number {
  const groups = accounts / WORKERS;
  const map = new MapBuckets(TABLES.aggBucket);
  const set = new KeySet(TABLES);
  map.add(groups);
  const setBytes = TABLES.stringSetBucket + set.add(groups, groups * KEY_BYTES);
  const list = new KeyList(TABLES).refill(groups, groups * sizeClass(Math.ceil(KEY_BYTES)));
  const bytes = map.bytes + setBytes + list + groups * (BYTES.states + KEY_BYTES);
  return Math.round((WORKERS * bytes) / 1e6);
}

test('a new group costs a MAX and a FIRST_ROW', () => {
  expect(BYTES.states).toBe(24 + 24);
  expect(BYTES.keptStrings).toEqual([0]);
});

test('the partial workers hold the memory estimated for the query of TiDB issue 32624', () => {
  expect(partialMb(805_000)).toBe(498);
  expect(partialMb(892_000)).toBe(753);
  expect(partialMb(913_000)).toBe(760);
  expect(partialMb(938_000)).toBe(769);
});

test("the final workers hold the estimated memory, apart from rounding in a list's growth", () => {
  for (const [accounts, estimate] of [
    [1_000_000, 181],
    [1_200_000, 282],
    [1_250_000, 287],
  ] as const) {
    expect(Math.abs(finalMb(accounts) - estimate)).toBeLessThanOrEqual(2);
  }
});

test('the group that makes the map double costs each worker 45 MB', () => {
  const map = new MapBuckets(TABLES.aggBucket);
  map.add(851_968);
  expect(map.add(1)).toBe(344 * 131_072);
});
