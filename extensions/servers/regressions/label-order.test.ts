import { expect, test } from 'vitest';
import { ContractChecker } from '../../../checker/contract/contract-checker.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import { rankerOf, scriptsOf } from './label-order.ts';
import { SearchSamples } from './samples.ts';

const SCENARIO = { setup: [], settings: [], past: [], sql: 'SELECT 1', quotaBytes: 1 };
const PLAIN = { ...SCENARIO, scenario: SCENARIO, ending: 'completed' } as const;

function leak(operator: string, line: string): ExecutionRecord {
  return { ...PLAIN, operators: [operator], leakedFiles: 1, changedLines: [line] };
}

test('each defect has one finding repeated before any defect has its second', () => {
  const [samples, checker] = [new SearchSamples(), new ContractChecker()];
  for (let healthy = 0; healthy < 20; healthy++) samples.add({ ...PLAIN, changedLines: [] }, []);
  for (const record of [leak('Sort', 'a.go:1'), leak('TopN', 'a.go:1'), leak('CTE', 'b.go:2')])
    samples.add(record, checker.add(record, 0));
  const findings = checker.findings();
  const scripts = scriptsOf(findings, samples);
  const rankOf = rankerOf(scripts, samples);
  const first = scripts.flat().filter((one) => rankOf(one, true) === 0);
  expect(first.map((one) => samples.needsOf(one).rarestLine).sort()).toEqual(['a.go:1', 'b.go:2']);
  expect(findings).toHaveLength(3);
});

test('a script is repeated with only the tables that it reads', () => {
  const setup = ['CREATE TABLE used (id INT)', 'CREATE TABLE unused (id INT)'];
  const scenario = { ...SCENARIO, setup, sql: 'SELECT /*+ HASH_AGG() */ id + /*?*/ 1 FROM used' };
  const checker = new ContractChecker();
  checker.add({ ...leak('Sort', 'a.go:1'), scenario }, 0);
  const scripts = scriptsOf(checker.findings(), new SearchSamples()).flat();
  expect(scripts.map((one) => one.scenario?.setup)).toEqual([[setup[0]]]);
});
