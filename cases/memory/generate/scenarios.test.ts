import { describe, expect, test } from 'vitest';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import {
  ANALYZE_QUOTA,
  preparedForm,
  quotaSteps,
  takesHint,
} from '../../../checker/contract/scenario-sql.ts';
import { Rng } from '../../../cluster/sim/rng.ts';
import { Choices } from '../../shared/choices.ts';
import { withForeignKey } from './foreign-keys.ts';
import type { Generator } from './query.ts';
import { generateScenario, generateServerSettings } from './scenarios.ts';
import {
  generateTables,
  generateWideTables,
  sliceOf,
  type Tables,
  withLargeRows,
} from './tables.ts';

const ROWS = 12_000;
const SIMULATED = { hasFullSql: false, isSmall: true };

function generated(
  traits: Partial<Generator>,
  tablesOf = (choices: Choices): Tables => generateTables(choices, ROWS),
  known = new Set([ANALYZE_QUOTA]),
): Scenario[] {
  const choices = new Choices(new Rng('1', 'scenarios'));
  const tables = tablesOf(choices);
  const generator = {
    choices,
    tables,
    hasFullSql: true,
    isSmall: false,
    isBasic: false,
    ...traits,
  };
  return Array.from({ length: 1500 }, () => generateScenario(generator, known));
}

function matching(scenarios: readonly Scenario[], pattern: RegExp): Scenario[] {
  return scenarios.filter(({ sql, past }) => pattern.test([sql, ...past].join('\n')));
}

describe('only a basic search leaves out', () => {
  const basic = generated({ isBasic: true });
  const real = generated({});
  const simulated = generated(SIMULATED);

  test.each<[string, RegExp[]]>([
    ['repetition', [/FROM digit o/, /FROM r t JOIN/, /ROLLBACK TO SAVEPOINT/]],
    [
      'extreme data',
      [/IF\(t\.id < 0, t\.\w+, NULL\)/, /% 7 > 7/, /t\.id % 5 = u\.skew/, /20000\)/],
    ],
    ['clauses', [/t\.id IN \(0, /, /t\.k = 0 OR/, /> ANY/, /^SELECT DISTINCT/, /RANGE BETWEEN/]],
    ['SHOW', [/^SHOW /]],
    ['parameters', [/LIMIT \/\*\?\*\//, /\/\*\?\*\/ REPEAT/]],
  ])('%s', (_, patterns) => {
    for (const pattern of patterns) {
      expect(matching(real, pattern), String(pattern)).not.toEqual([]);
      expect(matching(simulated, pattern), String(pattern)).not.toEqual([]);
      expect(matching(basic, pattern), String(pattern)).toEqual([]);
    }
  });
});

test('a simulated search keeps to the SQL of its version', () => {
  const unsupported = /^ANALYZE|STATS_BUCKETS|SAVEPOINT/;
  expect(matching(generated({ ...SIMULATED, lacksSavepoints: true }), unsupported)).toEqual([]);
});

describe('on a real server', () => {
  const scenarios = generated({}, (choices) =>
    withForeignKey(choices, generateTables(choices, ROWS)),
  );

  test('every write has a transaction, and a checksum of the tables that it changes', () => {
    const writes = scenarios.filter(({ sql }) => /^(?:INSERT|REPLACE|UPDATE|DELETE)/.test(sql));
    expect(matching(writes, /^DELETE FROM t3/)).not.toEqual([]);
    for (const { sql, past, contents } of writes) {
      expect(past[0]).toMatch(/^BEGIN/);
      expect(contents).toContain(/\bt\d\b/.exec(sql)?.[0]);
    }
  });

  test('only a prepared statement or a cursor has parameters', () => {
    const bound = scenarios.filter(({ sql }) => preparedForm(sql).parameters.length > 0);
    expect(new Set(bound.map(({ protocol }) => protocol))).toEqual(new Set(['prepared', 'cursor']));
  });

  test('every statement but SHOW and ANALYZE takes a hint', () => {
    for (const scenario of scenarios.filter(({ sql }) => !/^(?:SHOW|ANALYZE)/.test(sql))) {
      expect(takesHint(scenario.sql)).toBe(true);
      expect(quotaSteps({ ...scenario, quotaSource: 'SET_VAR' }).sql).toContain('/*+ SET_VAR(');
    }
  });

  test('ANALYZE is left out where its quota cannot be set', () => {
    expect(matching(scenarios, /^ANALYZE/)).not.toEqual([]);
    expect(matching(generated({}, undefined, new Set()), /^ANALYZE/)).toEqual([]);
  });

  test('wide rows are written and locked, but never multiplied', () => {
    const wide = generated({}, generateWideTables);
    expect(matching(wide, /^UPDATE t1/)).not.toEqual([]);
    expect(matching(wide, /FROM t1 t WHERE .* FOR UPDATE/)).not.toEqual([]);
    expect(matching(wide, /digit|= u\.n\b/)).toEqual([]);
  });
});

test('a statement on a slice can be given another number of rows', () => {
  const { sql } = sliceOf(generateTables(new Choices(new Rng('1', 'tables')), ROWS));
  expect(withLargeRows(`${sql} t JOIN ${sql} u LIMIT ${ROWS}`, 7)).toBe(
    `(SELECT * FROM t1 WHERE id <= 7) t JOIN (SELECT * FROM t1 WHERE id <= 7) u LIMIT ${ROWS}`,
  );
});

test('only a server that has the memory arbitrator gets rounds with it', () => {
  const globalsOf = (hasArbitrator: boolean): string => {
    const choices = new Choices(new Rng('1', 'server'));
    const settingsIn = (round: number) =>
      generateServerSettings(choices, round, ROWS, new Set(), hasArbitrator);
    return Array.from({ length: 60 }, (_, round) => settingsIn(round).globals).join();
  };
  expect(globalsOf(true)).toMatch(/standard.*priority|priority.*standard/);
  expect(globalsOf(false)).not.toContain('arbitrator');
});
