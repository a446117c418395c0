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
  const [samples, checker] = [new SearchSamples(), new ContractChecker()];
  for (let healthy = 0; healthy < 20; healthy++)
    samples.add({ ...PLAIN, changedLines: [COMMON] }, []);
  for (const record of records) samples.add(record, checker.add(record, 0));
  const label = labelOfScript({ build: { failed: 5, of: 5 }, base: { failed: 0, of: 40 } }, 1);
  const given = checker.findings();
  const { findings, labels } = withOneFindingPerDefect(
    { findings: given, labels: new Map(given.map(({ name }) => [name, label])) },
    (finding) => samples.needsOf(finding),
  );
  return findings
    .filter(({ name }) => labels.get(name)?.partOf === undefined)
    .map(({ signature, alsoSeenAs = [] }) => [signature, ...alsoSeenAs]);
}

test('findings that need the same rare line are one, named after the worst', () => {
  const lines = [COMMON, 'limit.go:7'];
  expect(findingsOf(leak(['Sort'], lines), leak(['CTE'], lines), hang(['TopN'], lines))).toEqual([
    [
      'hang: KILL has no effect in TopN',
      'leak: temporary files in Sort',
      'leak: temporary files in CTE',
    ],
  ]);
});

test('a line that only some of its executions ran is not needed', () => {
  const [needed, beside] = ['limit.go:7', 'sort.go:3'];
  const ofSort = [leak(['Sort'], [needed, beside]), leak(['Sort', 'Union'], [needed])];
  expect(findingsOf(...ofSort, hang(['CTE'], [beside]))).toHaveLength(2);
});

test('other rare lines are other defects, even in one operator', () => {
  const records = [leak(['Sort'], [COMMON, 'a.go:1']), hang(['Sort'], [COMMON, 'b.go:1'])];
  expect(findingsOf(...records)).toHaveLength(2);
});

test('a line that every statement runs joins only findings of one kind', () => {
  expect(findingsOf(leak(['Sort'], [COMMON]), leak(['CTE'], [COMMON]))).toHaveLength(1);
  expect(findingsOf(leak(['Sort'], [COMMON]), hang(['CTE'], [COMMON]))).toHaveLength(2);
});

test('without coverage, the operator decides', () => {
  expect(findingsOf(leak(['Sort']), hang(['Sort']))).toHaveLength(1);
  expect(findingsOf(leak(['Sort']), leak(['CTE']))).toHaveLength(2);
});

test('a known defect of TiDB does not name the finding, even if it is worse', () => {
  const lines = [COMMON, 'batch.go:7'];
  const stack = 'github.com/pingcap/tidb/pkg/session.appendNewJob\n\tnontransactional.go:1';
  const panics = [{ message: 'connection running loop panic', value: '[executor:8175]', stack }];
  const known: ExecutionRecord = { ...PLAIN, ending: 'disconnected', panics, changedLines: lines };
  expect(findingsOf(known, leak(['CTE'], lines))).toEqual([
    ['leak: temporary files in CTE', 'session panic: session.appendNewJob'],
  ]);
});
