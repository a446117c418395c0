import { expect, test } from 'vitest';
import type { SizeEndings } from '../../checker/quota/size-counts.ts';
import { scenarioBlock } from '../ci/scenario-block.ts';
import type { ScenarioResult, ScenarioTotals } from '../model/scenario-result.ts';
import { describeFailedVerifications } from '../wording/scenario-rows.ts';
import { scenarioTable } from './scenario-table.ts';

function totalsWith(endings: SizeEndings, requested: number): ScenarioTotals {
  return {
    ...{ verdict: 'valid', cause: '', target: '', seeds: 1, invalidSeeds: 0 },
    ...{ operations: 20, faults: 0, simulatedSeconds: 20 },
    breaches: { total: 0, spilled: 0, cancelled: 0, panicked: 0 },
    verification: { endings, requested, peakBytes: { [1.2 * 2 ** 30]: 1 } },
  };
}

/** A matrix of two versions, in which only the endings of the old one differ. */
function upgrade(endings: SizeEndings, requested = 0): ScenarioResult[] {
  const combinations = Object.entries({ 'v6.5.0': endings, 'v8.5.0': { spilled: 2 } }).map(
    ([version, own]) => ({
      ...totalsWith(own, requested),
      values: { 'cluster.tidb-version': version },
      range: '',
    }),
  );
  return [{ ...totalsWith(endings, requested), name: 'upgrade', required: {}, combinations }];
}

const linesOf = (scenarios: ScenarioResult[], columns = 80): string[] =>
  scenarioTable(scenarios, { colour: false, columns }).split('\n').slice(2);

test('a matrix that has passed shows the combinations in which the verification has not', () => {
  const scenarios = upgrade({ spilled: 1, panicked: 2 });
  expect(linesOf(scenarios)).toEqual([
    '    tidb-version  verification     peak',
    '    v6.5.0        panicked 2 of 3  1.2 GiB',
    '    v8.5.0        spilled          1.2 GiB',
  ]);
  expect(linesOf(scenarios, 40).join(' ')).toMatch(/verification\s+panicked\s+2\s+of\s+3/);
  expect(describeFailedVerifications(scenarios)).toContain('in 1 of 2 combinations');
  expect(scenarioBlock(scenarios)).toContain('| panicked 2 of 3 | 1.2 GiB |');
});

test('if the verification survives, the combinations are shown only for given rows', () => {
  expect(linesOf(upgrade({ completed: 3 }))).toEqual([]);
  expect(scenarioBlock(upgrade({ completed: 3 }))).not.toContain('verification');
  expect(linesOf(upgrade({ completed: 3 }, 1))[1]).toContain('v6.5.0        completed');
});
