import { describe, expect, test } from 'vitest';
import { rowsOfChecks } from '../../reports/summary/result-rows.ts';
import { checkOf, isRuleId } from '../../rules/catalogue/index.ts';
import { CHECKER_FAILED } from '../../rules/guard.ts';
import { SCRIPT } from '../generated-sql/records.ts';
import type { Op } from '../history.ts';
import { ALL_RULES, RUN_CHECKS } from './catalogue.ts';
import { CatalogueChecks } from './catalogue-checks.ts';
import type { RunCheck, RunFacts } from './run-check.ts';

const FACTS: RunFacts = {
  measured: { load: [], verifications: [], residentBytes: [] },
  operations: { ok: 3, fail: 0, info: 0 },
  ledger: { transfers: 3, verifications: 1 },
  faults: [],
  effectiveFaults: [],
  downtime: undefined,
  pressure: [],
  checks: [],
  errors: undefined,
  recovery: [],
};

const OP: Op = {
  index: 0,
  process: 0,
  f: 'transfer',
  outcome: 'ok',
  value: null,
  invokedAtUs: 0,
  completedAtUs: 1,
};

function broken(): never {
  throw new Error('broken');
}

test('the script of a wrong result of generated SQL is no script of the memory search', () => {
  const checks = new CatalogueChecks();
  checks.observe({ ...OP, f: SCRIPT, value: { check: 'results', lines: ['SELECT 1;'] } });
  expect(checks.count(FACTS, []).counters).not.toHaveProperty('scripts');
});

test('every check says in words what goes unchecked if it has nothing to examine', () => {
  const checks = Object.entries(ALL_RULES).filter(
    ([id, { when }]) => when !== 'replay' && (!isRuleId(id) || checkOf(id) === id),
  );
  expect(checks.filter(([, { subject }]) => !subject).map(([id]) => id)).toEqual([]);
});

test('no two checks of the catalogue have the same row or the same rule', () => {
  const names = RUN_CHECKS.flatMap(({ name, rule }) => (rule ? [name, rule.id] : [name]));
  expect(names.filter((name) => isRuleId(name) || ['rows', 'failedChecks'].includes(name))).toEqual(
    [],
  );
  expect(new Set(names).size).toBe(names.length);
});

describe.each(RUN_CHECKS.map((check) => [check.name, check] as const))('%s', (_, check) => {
  const steps = ['start', 'observe', 'count', ...(check.rule ? ['judge'] : [])];

  test.each(steps)('is unknown if it throws in %s, and the others still count', (step) => {
    const start = step === 'start' ? broken : () => ({ ...check.start(), [step]: broken });
    const other: RunCheck = {
      name: 'other',
      start: () => ({ count: () => ({ n: 1 }) }),
      describe: broken,
    };
    const running = new CatalogueChecks([{ ...check, start }, other]);
    running.observe(OP);
    const { checks, counters } = running.count(FACTS, running.judge([]));
    expect(checks).toMatchObject([
      { verdict: 'unknown', cause: `${CHECKER_FAILED}: Error: broken` },
    ]);
    expect(counters).toMatchObject({ other: { n: 1 } });
  });
});

test('a row that cannot be written says so, and the other rows remain', () => {
  const counters = { workload: { operations: 5 }, memory: {} };
  expect(rowsOfChecks({ counters, violations: {} })).toMatchObject([
    { name: 'workload', lines: ['5 successful operations'] },
    { name: 'memory', verdict: 'unknown' },
  ]);
});
