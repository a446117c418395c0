import { expect, test } from 'vitest';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import type { Scenario } from '../../checker/contract/scenario.ts';
import { issueText } from './issue-text.ts';
import { reproScript } from './repro-script.ts';

const ORIGIN = {
  version: 'TiDB v8.5.0',
  build: 'Release Version: v8.5.0',
  quotedFolder: 'run',
  command: 'npx wavetank run memory',
};

function finding(
  steps: Partial<Scenario> = {},
  more: Partial<ContractFinding> = {},
): ContractFinding {
  const statement = { sql: "SELECT 'a' FROM t", quotaBytes: 4096 };
  return {
    signature: 'hang: sortexec.SortExec.Close',
    name: 'hang',
    kind: 'hang',
    rule: 'quota.ends',
    count: 3,
    firstAtUs: 0,
    isExpected: false,
    expected: 'an end',
    observed: 'no end',
    plan: 'Sort_1',
    stack: 'goroutine',
    rate: { failed: 7, of: 20 },
    ...statement,
    scenario: { setup: ['CREATE TABLE t (a INT)'], settings: [], past: [], ...statement, ...steps },
    ...more,
  };
}

const statementsIn = (script: string): string[] => script.match(/^(?!--).+/gm) ?? [];

test("a bug report follows TiDB's template, with rate, plan, stack and settings", () => {
  expect(issueText(finding({ server: { tmpStorageQuotaBytes: 9 } }), ORIGIN)).toMatch(
    /### 1.*tmp-storage-quota = 9.*CREATE TABLE.*### 2.*An end.*### 3.*no end.*7 of 20 repetitions.*Sort_1.*goroutine.*### 4.*Release Version/s,
  );
});

test('the Wavetank command is given only where SQL alone cannot repeat a finding', () => {
  for (const render of [issueText, reproScript]) {
    expect(render(finding({ event: 'time limit', eventAt: 5 }), ORIGIN)).not.toContain('npx');
    expect(render(finding({ event: 'KILL', eventAt: 5 }), ORIGIN)).toContain(
      'npx wavetank replay run/findings/hang',
    );
    expect(render(finding({ lacksRows: true }), ORIGIN)).toContain(ORIGIN.command);
  }
});

test('the script of a wrong result shows the right one first', () => {
  const script = reproScript(finding({ protocol: 'prepared' }, { kind: 'wrong result' }), ORIGIN);
  expect(statementsIn(script)).toEqual([
    'CREATE TABLE t (a INT);',
    "PREPARE s FROM 'SELECT \\'a\\' FROM t';",
    'EXECUTE s;',
    'SELECT FOUND_ROWS() AS expected_rows;',
    'SET tidb_mem_quota_query = 4096;',
    'EXECUTE s;',
    'SET tidb_mem_quota_query = DEFAULT;',
    'SELECT FOUND_ROWS() AS observed_rows;',
  ]);
});

test("a server's text leaves neither its comment nor its code block", () => {
  const hostile = finding({}, { observed: 'x\nDROP TABLE t;\n```' });
  expect(statementsIn(reproScript(hostile, ORIGIN))).not.toContain('DROP TABLE t;');
  expect(issueText(hostile, ORIGIN)).toContain('````text\nx\nDROP TABLE t;\n```\n````');
});

test('a simulated run is repeated by `replay`, and a simulated sweep by its own command', () => {
  const run = { ...ORIGIN, isSimulated: true } as const;
  const sweep = { ...run, isSweep: true, command: 'npx wavetank quota q.sql' } as const;
  expect(reproScript(finding(), run)).toContain('This repeats it: npx wavetank replay run\n');
  expect(reproScript(finding(), sweep)).toContain(`This repeats it: ${sweep.command}\n`);
});
