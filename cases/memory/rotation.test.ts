import { expect, test } from 'vitest';
import { judge } from '../../checker/contract/judge.ts';
import type { Scenario } from '../../checker/contract/scenario.ts';
import { signatureOf } from '../../checker/contract/signature.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import { Choices } from '../shared/choices.ts';
import { digestOf } from '../shared/pressure/result-digest.ts';
import { comparePlans, type ReferenceExecution } from './execute/scenario-runner.ts';
import { generateTables, withVariantTable } from './generate/tables.ts';
import { Rotation, VARIANT_COUNT } from './rotation.ts';

const VERSION = 'tidb_hash_join_version';

function started(seed = '1', hasFullSql = true) {
  const choices = new Choices(new Rng(seed, 'rotation'));
  const tables = withVariantTable(choices, generateTables(choices, 12_000));
  const generator = { choices, tables, hasFullSql, isSmall: false, isBasic: false };
  const rotation = new Rotation(choices);
  return { rotation, next: () => rotation.next(generator, new Set([VERSION]), {}) };
}

test.each(['1', '2', '3'])('one pass of seed %s has every form of both hash joins', (seed) => {
  const pass = Array.from({ length: VARIANT_COUNT }, started(seed).next) as Scenario[];
  const forms = pass
    .filter(({ sql }) => sql.includes('HASH_JOIN_BUILD'))
    .map(({ sql, settings }) => [settings, sql.match(/BUILD\(.|LEFT|RIGHT|LENGTH/g)].join());
  expect(new Set(forms).size).toBe(2 * 2 * 3 * 2);
  for (const { sql, referenceSql = sql, settings } of pass) {
    expect(referenceSql).not.toBe(sql);
    expect(settings).toEqual([expect.stringContaining(VERSION)]);
  }
});

test('variants get most of the time until each has run, and little afterwards', () => {
  const { rotation, next } = started();
  const turns = Array.from({ length: 400 }, () => {
    const isOwn = next() !== undefined;
    rotation.spend(1000, isOwn);
    return isOwn;
  });
  expect(turns.slice(0, 90).filter(Boolean)).toHaveLength(60);
  expect(turns.slice(-100).filter(Boolean)).toHaveLength(20);
});

test('a simulated server gets no variants', () => {
  expect(started('1', false).next()).toBeUndefined();
});

test.each([
  [[2, 1], false, []],
  [[2, 1], true, ['wrong result: plans disagree in HashJoin']],
  [[1], false, ['wrong result: plans disagree in HashJoin']],
])('the rows %j for 1 and 2 (ordered: %s) have the findings %j', (values, isOrdered, expected) => {
  const returning = (column: number[]): ReferenceExecution => {
    const scenario = { ...(started().next() as Scenario), isOrdered };
    const operators = ['HashJoin'];
    const record = { sql: '', quotaBytes: 0, ending: 'completed', operators } as const;
    const result = digestOf({ rows: column.map((value) => [value]), affectedRows: 0 });
    const observed = { record, result, tookUs: 0 };
    return { scenario, plan: '', operators, record, observed, needBytes: 0 };
  };
  const violations = judge(comparePlans(returning(values), returning([1, 2])));
  expect(violations.map(signatureOf)).toEqual(expected);
});
