import { expect, test } from 'vitest';
import { COMBINATIONS } from '../../checker/generated-sql/combinations.ts';
import { FAULT_POINT_NAMES } from '../../cluster/shared/fault-points.ts';
import { RARE_PATH_NAMES } from '../../cluster/shared/rare-paths.ts';
import type { ClusterCounters } from '../../cluster/surface.ts';
import type { SeedResult } from '../../runner/soak/folder/seed-result.ts';
import { combinedInRun, reachedByRun } from '../../runner/soak/summary/soak-reachability.ts';
import { sampleResult, sampleSoakReport } from '../../testing/samples/sample-soak.ts';
import { renderSoakText } from './soak-text.ts';

const [PATHS, POINTS] = [RARE_PATH_NAMES.length, FAULT_POINT_NAMES.length];

function seedThatReached(seed: string, paths: readonly string[], points: readonly string[]) {
  const once = (names: readonly string[]) => Object.fromEntries(names.map((name) => [name, 1]));
  return sampleResult(seed, reachedByRun({ rarePaths: once(paths), faultPoints: once(points) }));
}

function textOf(...results: SeedResult[]): string {
  return renderSoakText(sampleSoakReport(results), { colour: false, verbose: true });
}

const ALMOST_ALL = seedThatReached(
  '1',
  RARE_PATH_NAMES.filter((name) => name !== 'mvcc.amend' && name !== 'tikv.merge-rollback'),
  FAULT_POINT_NAMES.filter((name) => name !== 'pd.resign'),
);

test('a soak names the rare paths and fault points that none of its seeds reached', () => {
  const other = seedThatReached('2', ['mvcc.amend', 'txn.deadlock'], []);
  expect(sampleSoakReport([ALMOST_ALL, other]).reachability).toMatchObject({
    seeds: 2,
    neverReached: ['tikv.merge-rollback'],
    neverFired: ['pd.resign'],
    rarePaths: { 'mvcc.amend': 1, 'txn.deadlock': 2, 'tikv.merge-rollback': 0 },
  });
  expect(textOf(ALMOST_ALL, other)).toContain(
    `never reached  1 of ${PATHS} rare paths: tikv.merge-rollback\n` +
      `never fired    1 of ${POINTS} fault points: pd.resign\n`,
  );
});

test('a long list is cut short, and a complete one is not printed', () => {
  const text = textOf(seedThatReached('1', ['txn.deadlock'], []));
  expect(text).toMatch(/never reached .*, … \(all in summary\.json\)\n/);
  expect(text).toContain(`never fired    all ${POINTS} fault points\n`);
});

test('seeds of another release are left out, and the summary says so', () => {
  const others = [sampleResult('2'), sampleResult('3', { reached: `0:${'f'.repeat(99)}` })];
  expect(textOf(ALMOST_ALL, ...others)).toContain(
    'pd.resign (in the 1 of 3 seeds that recorded it)',
  );
  expect(sampleSoakReport(others)).not.toHaveProperty('reachability');
  expect(textOf(...others)).toContain('never reached  not recorded');
});

test('a soak reports the second faults that acted, and the missed edge cases of SQL', () => {
  const missed = 'LEFT JOIN by MergeJoin: NULL on the right';
  const seed = (faultPairs: string[], sqlCombinations: string[]): SeedResult => ({
    ...ALMOST_ALL,
    ...combinedInRun({ cluster: { faultPairs } as unknown as ClusterCounters, sqlCombinations }),
  });
  const results = [
    seed(
      ['lock-wait > split', 'lock-wait > kill'],
      COMBINATIONS.filter((name) => name !== missed),
    ),
    seed(['lock-wait > split', 'commit > kill'], []),
  ];
  expect(sampleSoakReport(results).reachability).toMatchObject({
    faultPairs: { 'lock-wait > split': 2, 'lock-wait > kill': 1, 'retry > kill': 0 },
  });
  expect(textOf(...results)).toContain(` operator edge cases: ${missed}\n`);
});
