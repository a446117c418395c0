import { describe, expect, test } from 'vitest';
import { TXN_STYLES } from '../../../cases/shared/styles/index.ts';
import { TABLE_FEATURES } from '../../../cases/shared/workload-table.ts';
import type { Template } from '../../../nemesis/faults/fault.ts';
import { neverRan } from '../../../reports/summary/run-warnings.ts';
import type { Settings } from '../../settings/settings.ts';
import { DimensionTotals, dimensionsOfSoak, leftOutOfSoak } from '../summary/soak-dimensions.ts';
import type { SoakReport } from '../summary/soak-report.ts';
import { rowsOfSoak } from '../summary/soak-rows.ts';
import { GENERATOR_VERSION, type Swarm } from '../swarm.ts';
import { LOCAL_RUNS } from '../swarm-run-time.ts';
import { possibleSwitches, withDimensions } from './dimensions.ts';

const SWARM: Swarm = {
  pins: { target: 'local' },
  nemeses: ['schema_changes'],
  runTime: LOCAL_RUNS,
  product: 'TiDB',
  version: 'v8.5.0',
  generatorVersion: GENERATOR_VERSION,
};

function drawnIn(seeds: readonly number[], swarm: Swarm): Set<unknown> {
  return new Set(
    seeds.flatMap((seed) => Object.values(withDimensions(String(seed), 'bank', {}, swarm)).flat()),
  );
}

test.each([1, 4, 3001])('the three local seeds from %i have every dimension', (first) => {
  const switches = possibleSwitches(SWARM).flatMap((name) => [`${name}=on`, `${name}=off`]);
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

test.each([[[2, 3, 6]], [[3, 6, 7]], [[7, 10, 11]], [[11, 14, 15]]])(
  'the seeds %j, which change the schema, have all three kinds of backfill',
  (seeds) => {
    const kinds = seeds.map((seed) =>
      [...drawnIn([seed], SWARM)].filter((each) => /reorg|dist_task/.test(`${each}`)).join(),
    );
    expect(new Set(kinds).size).toBe(3);
  },
);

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

function totalsOf(dimensions: string): DimensionTotals {
  const totals = new DimensionTotals();
  totals.add({ dimensions });
  return totals;
}

test('the result of a soak names the dimensions that never completed', () => {
  const plan = { case: 'all', swarm: SWARM, checkDeterminism: false };
  const idle = neverRan(dimensionsOfSoak(plan, totalsOf('prepared,add-index')));
  expect(idle).toEqual(expect.arrayContaining(['savepoint', 'cancel-job', 'partitions']));
  expect(idle).not.toContain('prepared');
});

describe('a soak that expects the known defects', () => {
  const KNOWN: Settings = { expectedFindings: ['known-tidb-defects'] };
  const UPSERTS: Settings = { txnStyles: ['upsert'] };
  const CHANGES: Settings = { nemeses: ['schema_changes'] };
  const withPins = (pins: Settings): Swarm => ({ ...SWARM, pins: { ...SWARM.pins, ...pins } });
  const seedsOf = (swarm: Swarm): Settings[] =>
    Array.from({ length: 60 }, (_, seed) => withDimensions(String(seed), 'bank', {}, swarm));
  const combinationsOf = (swarm: Swarm): Set<string> => {
    const all = seedsOf(swarm).map(({ txnStyles = [], nemeses = [] }) =>
      [...txnStyles.filter((style) => style === 'upsert'), ...nemeses].join(),
    );
    return new Set(all.filter(Boolean));
  };
  const resultOf = (swarm: Swarm, dimensions = 'prepared', exercised = ''): string => {
    const leftOut = leftOutOfSoak(
      { case: 'all', swarm, checkDeterminism: false },
      totalsOf(dimensions),
      new Set(exercised.split(',')),
    );
    return rowsOfSoak({ leftOut, failures: [] } as unknown as SoakReport)
      .flatMap(({ name, lines }) => [name, ...lines])
      .join();
  };

  test.each([
    [{}, ['upsert', 'schema_changes']],
    [UPSERTS, ['upsert']],
    [CHANGES, ['schema_changes']],
  ])('keeps upserts and schema changes apart with the pins %j, and says so', (pins, drawn) => {
    const swarm = withPins({ ...KNOWN, ...pins });
    expect(combinationsOf(swarm)).toEqual(new Set(drawn));
    expect(resultOf(swarm)).toContain('left out,upsert beside schema changes');
  });

  test('says that generated SQL has left out the deferred checks of locked keys', () => {
    expect(resultOf(withPins(KNOWN), '', 'generated-sql.conflicts')).toContain('deferred');
    expect(resultOf(withPins(KNOWN))).not.toContain('deferred');
    expect(resultOf(SWARM, '', 'generated-sql.conflicts')).toBe('');
  });

  test('draws no upsert beside the schema changes of a plan', () => {
    const faults = [{ fault: 'schema_change', target: 'table' } as Template];
    expect(combinationsOf({ ...withPins(KNOWN), faults })).toEqual(new Set());
  });

  test('combines them if both are pinned, as any other soak does', () => {
    for (const swarm of [withPins({ ...KNOWN, ...UPSERTS, ...CHANGES }), SWARM]) {
      expect(combinationsOf(swarm)).toContain('upsert,schema_changes');
      expect(resultOf(swarm)).toBe('');
    }
  });

  test('turns off both plan caches where the metadata lock is off, and says so', () => {
    const swarm = withPins(KNOWN);
    const unlocked = (of: Swarm): Settings[] =>
      seedsOf(of).filter(({ tidbSwitches }) => `${tidbSwitches}`.includes('metadata_lock=off'));
    for (const { tidbSwitches, nemeses } of unlocked(swarm)) {
      expect(`${tidbSwitches}`.match(/plan_cache=off/g)).toHaveLength(2);
      expect(nemeses).toContain('schema_changes');
      expect(resultOf(swarm, `${tidbSwitches}`)).toContain('cached plans without');
    }
    expect(unlocked(swarm).flatMap(({ txnStyles }) => txnStyles)).toContain('prepared');
    for (const other of [SWARM, { ...swarm, version: 'v8.1.2' }])
      expect(JSON.stringify(unlocked(other))).not.toContain('enable_prepared_plan_cache');
  });

  test('does not claim to have left out what ran before it was resumed', () => {
    expect(resultOf(withPins(KNOWN), 'upsert,add-column')).toBe('');
  });

  test('leaves out nothing on the simulated cluster', () => {
    const plain = seedsOf({ ...SWARM, pins: {} }).map((settings) => ({ ...settings, ...KNOWN }));
    expect(seedsOf({ ...SWARM, pins: KNOWN })).toEqual(plain);
  });
});
