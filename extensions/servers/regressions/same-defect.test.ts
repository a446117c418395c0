import { expect, test } from 'vitest';
import { ContractChecker } from '../../../checker/contract/contract-checker.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import { labelOfScript } from './evidence.ts';
import { withOneFindingPerDefect } from './one-finding-per-defect.ts';
import { SearchSamples } from './samples.ts';

const SCENARIO = { setup: [], settings: [], past: [], sql: 'SELECT 1', quotaBytes: 1 };
const PLAIN = { ...SCENARIO, scenario: SCENARIO, ending: 'completed' } as const;
const COMMON = 'tracker.go:1';

function leak(operators: string[], changedLines?: string[]): ExecutionRecord {
  return { ...PLAIN, operators, leakedFiles: 1, ...(changedLines && { changedLines }) };
}

function hang(operators: string[], changedLines?: string[]): ExecutionRecord {
  return { ...leak(operators, changedLines), ending: 'hung', error: 'no response' };
}

/** The signatures of each finding that remains, if all are regressions. */
function findingsOf(...records: ExecutionRecord[]): string[][] {
  const { findings, labels } = merged(records);
  return findings
    .filter(({ name }) => labels.get(name)?.partOf === undefined)
    .map(({ signature, alsoSeenAs = [] }) => [signature, ...alsoSeenAs]);
}

function merged(records: readonly ExecutionRecord[]): ReturnType<typeof withOneFindingPerDefect> {
  const [samples, checker] = [new SearchSamples(), new ContractChecker()];
  for (let healthy = 0; healthy < 20; healthy++)
    samples.add({ ...PLAIN, changedLines: [COMMON] }, []);
  for (const record of records) samples.add(record, checker.add(record, 0));
  const label = labelOfScript({ build: { failed: 5, of: 5 }, base: { failed: 0, of: 40 } }, 1);
  const given = checker.findings();
  return withOneFindingPerDefect(
    { findings: given, labels: new Map(given.map(({ name }) => [name, label])) },
    (finding) => samples.needsOf(finding),
  );
}

test('findings of one symptom that need the same rare line are one, but another symptom is not', () => {
  const lines = [COMMON, 'limit.go:7'];
  const hung = { ...hang(['TopN'], lines), leakedFiles: 0 };
  expect(findingsOf(leak(['Sort'], lines), leak(['CTE'], lines), hung).toSorted()).toEqual([
    ['hang: KILL has no effect in TopN'],
    ['leak: temporary files in Sort', 'leak: temporary files in CTE'],
  ]);
});

test('a line that only some of its executions ran is not needed', () => {
  const [needed, beside] = ['limit.go:7', 'sort.go:3'];
  const ofSort = [leak(['Sort'], [needed, beside]), leak(['Sort', 'Union'], [needed])];
  expect(findingsOf(...ofSort, leak(['CTE'], [beside]))).toHaveLength(2);
});

test('other rare lines are other defects', () => {
  const records = [leak(['Sort'], [COMMON, 'a.go:1']), leak(['CTE'], [COMMON, 'b.go:1'])];
  expect(findingsOf(...records)).toHaveLength(2);
});

test('a line that every statement runs joins no findings', () => {
  expect(findingsOf(leak(['Sort'], [COMMON]), leak(['CTE'], [COMMON]))).toHaveLength(2);
});

test('without coverage, the symptom and the operator decide', () => {
  expect(findingsOf(leak(['Sort']), leak(['Sort', 'CTE']))).toHaveLength(1);
  expect(findingsOf(leak(['Sort']), hang(['Sort']))).toHaveLength(2);
  expect(findingsOf(leak(['Sort']), leak(['CTE']))).toHaveLength(2);
});

test('a label names a changed line only after three different statements have needed it', () => {
  const records = ['a', 'b', 'c'].map((sql, at) => ({
    ...leak(['Sort'], ['limit.go:7']),
    sql,
    scenario: { ...SCENARIO, sql, settings: [`SET setting_${at} = 1`] },
  }));
  const reasonOf = (count: number) =>
    [...merged(records.slice(0, count)).labels.values()][0]?.reason;
  expect(reasonOf(2)).not.toContain('limit.go:7');
  expect(reasonOf(3)).toContain('limit.go:7');
});
