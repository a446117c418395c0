import { expect, test } from 'vitest';
import { TXN_STYLES } from '../../../cases/styles/index.ts';
import { TABLE_FEATURES } from '../../../cases/workload-table.ts';
import { neverRan } from '../../../reports/run-warnings.ts';
import { TIDB_SWITCHES } from '../../settings/dimensions.ts';
import { dimensionsOfSoak } from '../soak-dimensions.ts';
import { GENERATOR_VERSION, type Swarm } from '../swarm.ts';
import { LOCAL_RUNS } from '../swarm-run-time.ts';
import { withDimensions } from './dimensions.ts';

const SWARM: Swarm = {
  pins: { target: 'local' },
  nemeses: ['schema_changes'],
  runTime: LOCAL_RUNS,
  product: 'TiDB',
  version: 'v8.5.0',
  draws: GENERATOR_VERSION,
};

function drawnIn(seeds: readonly number[], swarm: Swarm): Set<unknown> {
  return new Set(
    seeds.flatMap((seed) => Object.values(withDimensions(String(seed), 'bank', {}, swarm)).flat()),
  );
}

test.each([1, 4, 3001])('the three local seeds from %i have every dimension', (first) => {
  const switches = TIDB_SWITCHES.flatMap((name) => [`${name}=on`, `${name}=off`]);
  const all = [
    ...TXN_STYLES,
    ...TABLE_FEATURES,
    ...switches,
    'clustered',
    'nonclustered',
    'mixed',
    'schema_changes',
  ];
  const drawn = drawnIn([first, first + 1, first + 2], SWARM);
  expect(all.filter((name) => !drawn.has(name))).toEqual([]);
});

test('a seed gets nothing that its release lacks, and existing servers no schema changes', () => {
  const old = drawnIn([1, 2, 3], { ...SWARM, version: 'v6.1.0' });
  expect(
    ['savepoint', 'tidb_enable_metadata_lock=on', 'tidb_enable_mutation_checker=on'].map((name) =>
      old.has(name),
    ),
  ).toEqual([false, false, true]);
  const existing = drawnIn([1, 2, 3], { ...SWARM, pins: { target: 'kubernetes:a/b' } });
  expect([existing.has('prepared'), existing.has('schema_changes')]).toEqual([true, false]);
});

test('a local seed with schema changes has no outages of other nemeses', () => {
  const swarm = { ...SWARM, nemeses: ['random_kill', 'region-shuffle', 'schema_changes'] };
  const { nemeses } = withDimensions('2', 'bank', { nemeses: ['random_kill'] }, swarm);
  expect(nemeses).toEqual(['region-shuffle', 'schema_changes']);
});

test('the result of a soak names the dimensions that never ran', () => {
  const plan = { case: 'all', swarm: SWARM, checkDeterminism: false };
  const idle = neverRan(dimensionsOfSoak(plan, [{ dimensions: 'prepared,add-index' }]));
  expect(idle).toEqual(expect.arrayContaining(['savepoint', 'cancel-job', 'partitions']));
  expect(idle).not.toContain('prepared');
});
