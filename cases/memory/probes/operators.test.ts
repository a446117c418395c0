import { expect, test } from 'vitest';
import { spillProbes } from './operators.ts';

const VERSION = 'tidb_hash_join_version';
const CONCURRENCY = 'tidb_hash_join_concurrency';

function ofHashJoin(...variables: string[]): (readonly string[])[] {
  return spillProbes(new Set(variables))
    .filter(({ operator }) => operator === 'HashJoin')
    .map(({ settings }) => settings.filter((sql) => sql.includes('tidb_hash_join')));
}

test('each hash join is probed by name, the newer one with the partitions that it needs to spill', () => {
  expect(ofHashJoin(VERSION, CONCURRENCY)).toEqual([
    [`SET ${VERSION} = 'legacy'`, `SET ${CONCURRENCY} = 1`],
    [`SET ${VERSION} = 'optimized'`, `SET ${CONCURRENCY} = 4`],
  ]);
});

test('a release with one hash join is probed once, without the variable that it lacks', () => {
  expect(ofHashJoin(CONCURRENCY)).toEqual([[`SET ${CONCURRENCY} = 1`]]);
});
