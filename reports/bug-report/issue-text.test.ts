import { expect, test } from 'vitest';
import type { ExecutionRecord } from '../../checker/contract/execution.ts';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import { exampleOf } from '../../checker/contract/finding-groups.ts';
import { judge } from '../../checker/contract/judge.ts';
import type { Scenario } from '../../checker/contract/scenario.ts';
import { sampleReport } from '../../testing/samples/sample-report.ts';
import { withParts } from '../../testing/samples/with-parts.ts';
import { githubNoteOfRun } from '../ci/github.ts';
import type { RunReport } from '../model/run-report.ts';
import { textsOf } from './finding-texts.ts';
import { issueText } from './issue-text.ts';
import { reproProgram } from './repro-program.ts';
import { triggerOf } from './trigger.ts';

function reproScript(...given: Parameters<typeof textsOf>): string {
  return textsOf(...given).script;
}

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
  return withParts({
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
  });
}

const statementsIn = (script: string): string[] => script.match(/^(?!--).+/gm) ?? [];

test("a bug report follows TiDB's template, with rate, plan, stack and settings", () => {
  expect(issueText(finding({ server: { tmpStorageQuotaBytes: 9 } }), ORIGIN)).toMatch(
    /### 1.*tmp-storage-quota = 9.*CREATE TABLE.*### 2.*An end.*### 3.*no end.*7 of 20 repetitions.*Sort_1.*goroutine.*### 4.*Release Version/s,
  );
});

test('the job summary of a run names each regression, with the command that repeats it', () => {
  const rates = { build: { failed: 5, of: 5 }, base: { failed: 0, of: 20 } };
  const label = {
    name: 'regression',
    fails: true,
    repeatedBy: 'script',
    reason: 'only here',
    ...rates,
  } as const;
  const findings = [finding({}, { label }), finding({}, { name: 'old', isExpected: true })];
  const contract = { findings, origin: ORIGIN } as unknown as NonNullable<RunReport['contract']>;
  const headline = { sentence: 'a statement hangs', violated: 'quota.ends', rule: 'it ends' };
  const { summary } = githubNoteOfRun({
    ...sampleReport({ verdict: 'invalid' }),
    headline,
    contract,
  });
  expect(summary).toContain(
    'SortExec.Close** (regression: only here)\n\n```sh\nnpx wavetank replay run/findings/hang\n',
  );
  expect(summary).not.toContain('findings/old');
});

test('the title is short, and the report names the trigger and the issue of a known defect', () => {
  const sql = "select var_pop(a), 'join' from t group by b";
  const steps = { protocol: 'cursor', server: { tmpStorageQuotaBytes: 9 } } as const;
  const knownDefect = { description: 'It hangs.', issue: 7 };
  expect(issueText(finding(steps, { sql, knownDefect }), ORIGIN).split('\n\n', 4)).toEqual([
    '## hang: sortexec.SortExec.Close, on SELECT with VAR_POP and GROUP BY',
    'Reported before: https://github.com/pingcap/tidb/issues/7',
    '### 1. Minimal reproduce step (Required)',
    'The trigger is: SELECT with VAR_POP and GROUP BY, read through a cursor, with a small temporary storage, under a quota of 4.0 KiB.',
  ]);
  expect(triggerOf(finding({}, { sql: '' }))).toBeUndefined();
});

test.each([
  [{ protocol: 'prepared' }, /quota_query = 4096"\);\s+test\(db.*db\.prepareStatement/s],
  [{ protocol: 'cursor' }, /useCursorFetch=true.*setFetchSize\(1000\)/s],
  [
    { protocol: 'reopened cursor' },
    /useCursorFetch=true.*executeQuery\(\)\.next\(\);.*s\.execute\(/s,
  ],
  [
    { protocol: 'prepared', sql: "SELECT /*?*/ 7, /*?*/ REPEAT('x', 9)" },
    /"SELECT \?, \?".*setLong\(1, 7L\).*setCharacterStream\(2, .*"x"\.repeat\(9\)/s,
  ],
  [{ event: 'KILL', eventAt: 5 }, /KILL TIDB QUERY " \+ id\), 5,/],
  [{ event: 'disconnect', eventAt: 5 }, /db\.abort.*, 5,/],
  [{ event: 'slow reader', eventAt: 5 }, /Thread\.sleep\(5\)/],
  [{ event: 'server limit' }, /tidb_server_memory_limit = '512MB'/],
] as const)('a finding with %j has a program, which needs no Wavetank', (steps, code) => {
  expect(reproProgram(finding(steps), ORIGIN)).toMatch(code);
  expect(issueText(finding(steps), ORIGIN)).toMatch(code);
  expect(withoutBisection(issueText(finding(steps), ORIGIN))).not.toContain('npx');
  expect(reproScript(finding(steps), ORIGIN)).toContain('Run Repro.java instead');
});

test.each([
  [
    { quotaSource: 'SET_VAR', executions: 2 },
    Array(2).fill("SELECT /*+ SET_VAR(tidb_mem_quota_query = 4096) */ 'a' FROM t;"),
  ],
  [
    { sql: 'ANALYZE TABLE t' },
    [
      'SET GLOBAL tidb_mem_quota_analyze = 4096;',
      'ANALYZE TABLE t;',
      'SET GLOBAL tidb_mem_quota_analyze = DEFAULT;',
    ],
  ],
] as const)('the script of %j sets the quota as its execution did', (steps, statements) => {
  expect(statementsIn(reproScript(finding(steps), ORIGIN)).slice(1)).toEqual(statements);
});

test('plain SQL has no program, and only missing rows need the Wavetank command', () => {
  const timed = finding({ event: 'time limit', eventAt: 5 });
  expect(reproProgram(timed, ORIGIN)).toBeUndefined();
  for (const render of [issueText, reproScript]) {
    expect(withoutBisection(render(timed, ORIGIN))).not.toContain('npx');
    expect(render(finding({ lacksRows: true }), ORIGIN)).toContain(ORIGIN.command);
  }
});

test('the script of a wrong result shows the right one first, as a count and a checksum', () => {
  const output = { rows: 500, checksumOf: ['a'] };
  const query =
    "SELECT COUNT(*) AS row_count, SUM(CRC32(CONCAT_WS(',', `a`))) AS checksum FROM (SELECT 'a' FROM t) q;";
  expect(statementsIn(reproScript(finding({}, { kind: 'wrong result', output }), ORIGIN))).toEqual([
    'CREATE TABLE t (a INT);',
    query,
    'SET tidb_mem_quota_query = 4096;',
    query,
  ]);
});

test('many rows are cut from the output, or compared by a program if they are wrong', () => {
  const output = { rows: 500 };
  expect(reproScript(finding({}, { output }), ORIGIN)).toContain('repro.sql | tail');
  expect(reproProgram(finding({}, { kind: 'wrong result', output }), ORIGIN)).toContain('checksum');
});

test("a server's text leaves neither its comment nor its code block", () => {
  const hostile = finding({}, { observed: 'x\nDROP TABLE t;\n```' });
  expect(statementsIn(reproScript(hostile, ORIGIN))).not.toContain('DROP TABLE t;');
  expect(issueText(hostile, ORIGIN)).toContain('````text\nx\nDROP TABLE t;\n```\n````');
  const escaping = finding({ protocol: 'cursor' }, { observed: String.raw`\u000a exit();` });
  expect(reproProgram(escaping, ORIGIN)).toContain(String.raw`// Observed: \\u000a exit();`);
});

test('a simulated run is repeated by `replay`, and a simulated sweep by its own command', () => {
  const run = { ...ORIGIN, isSimulated: true } as const;
  const sweep = { ...run, isSweep: true, command: 'npx wavetank quota q.sql' } as const;
  expect(reproScript(finding(), run)).toContain('This repeats it: npx wavetank replay run\n');
  expect(reproScript(finding(), sweep)).toContain(`This repeats it: ${sweep.command}\n`);
});

test.each<[string, Partial<ExecutionRecord>, RegExp]>([
  [
    'the second error, and no panic',
    { session: 'unusable', nextFailure: { sql: 'SELECT 2', error: '8175 cancelled' } },
    /^## unusable session: next statement failed, on SELECT\n.*SELECT 2 returned error 8175/s,
  ],
  [
    'the differing values and the spill',
    { result: 'different', differingValues: 'sum was 6 instead of 5' },
    /other values; sum was 6 instead of 5.*had spilled 9.0 KiB/s,
  ],
  [
    'a spill that only the log shows',
    { result: 'different', diskBytes: 0, spilledBy: ['HashAgg'] },
    /HashAgg had begun to spill/,
  ],
  [
    'the limit of the storage, and where to read its usage',
    {
      accounting: {},
      scenario: finding({ server: { tmpStorageQuotaBytes: 1024 } }).scenario as Scenario,
    },
    /MAX_DISK.*wrote 9.0 KiB to disk, although tmp-storage-quota was 1.0 KiB/s,
  ],
])('a bug report has the fact that decides: %s', (_, seen, fact) => {
  const usage = { quotaBytes: 1024, memoryBytes: 1024, diskBytes: 9216 };
  const record: ExecutionRecord = { sql: 'SELECT 1', ending: 'spilled', ...usage, ...seen };
  const [violation = expect.unreachable()] = judge(record);
  const found = finding({}, { ...exampleOf(violation, record), parts: violation });
  expect(issueText(found, ORIGIN)).toMatch(fact);
});

function withoutBisection(text: string): string {
  return text.replaceAll(/^.*git bisect .*$/gm, '');
}

test('a regression against a later release is bisected for its fix', () => {
  const rates = { build: { failed: 5, of: 5 }, base: { failed: 0, of: 20 } };
  const label = { name: 'regression', fails: true, repeatedBy: 'script', reason: '' } as const;
  const [older, newer] = [
    { path: 'a', version: 'v8.5.0' },
    { path: 'b', version: 'v8.5.3' },
  ];
  const textOf = (build: typeof older, base: typeof older): string =>
    issueText(
      { ...finding({}), label: { ...label, ...rates } },
      { ...ORIGIN, builds: { build, base } },
    );
  expect(textOf(newer, older)).toMatch(/bisect start v8.5.3 v8.5.0 --\n.*--bisect=regression/);
  expect(textOf(older, newer)).toMatch(/--term-new=fixed v8.5.3 v8.5.0 --\n.*--bisect=fix/);
});
