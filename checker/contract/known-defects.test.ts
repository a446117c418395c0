import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { withParts } from '../../testing/samples/with-parts.ts';
import type { ContractFinding } from './finding.ts';
import { markKnownDefects, withKnownDefect } from './known-defects.ts';
import { TIDB_DEFECTS } from './tidb-defects.ts';

const VARIANCE = 'SELECT VAR_POP(a), GROUP_CONCAT(b) FROM t GROUP BY c';
const MISSING = 'wrong result: missing rows in HashAgg';

function finding(signature: string, more: Partial<ContractFinding> = {}): ContractFinding {
  const [kind] = signature.split(':');
  const facts = { signature, kind, sql: VARIANCE, observed: '', isExpected: false };
  return withParts({ ...facts, ...more } as ContractFinding);
}

const issueOf = (one: ContractFinding): number | undefined =>
  withKnownDefect(one).knownDefect?.issue;

test('a finding with the signature and the trigger of a listed defect gets its issue', () => {
  expect([finding(MISSING), finding(`${MISSING} with variance`)].map(issueOf)).toEqual([
    70596, 70596,
  ]);
});

test('a full storage that the reduced script does not need is no trigger', () => {
  const issues = [{}, { tmpStorageQuotaBytes: 1 }].map((server) => {
    const scenario = { setup: [], settings: [], past: [], sql: VARIANCE, quotaBytes: 1, server };
    return issueOf(finding(`${MISSING} with variance and full storage`, { scenario }));
  });
  expect(issues).toEqual([70596, undefined]);
});

test.each([
  ['another function', finding(MISSING, { sql: 'SELECT MAX(a) FROM t GROUP BY c' })],
  ['another trigger', finding(`${MISSING} with variance and GROUP_CONCAT`)],
  ['a full storage', finding(`${MISSING} with full storage`)],
  ['a second suspect', finding(`${MISSING} or Sort`)],
  ['room in the storage', finding('leak: temporary files in Sort')],
  ['no KILL', finding('wrong error: 1105 context canceled')],
  ['an earlier mark', finding('hang: new.Frame', { knownDefect: { description: '', issue: 1 } })],
])('a finding with %s is not known', (_, one) => {
  expect(withKnownDefect(one).knownDefect).toBeUndefined();
});

test('unknown findings come before worse ones that are known, and expected ones last', () => {
  const findings = [
    finding('dead server: expected.Frame', { isExpected: true }),
    finding(MISSING),
    finding('wrong error: 1105 new'),
    finding('hang: new.Frame'),
  ];
  expect(markKnownDefects(findings).map(({ kind }) => kind)).toEqual([
    'hang',
    'wrong error',
    'wrong result',
    'dead server',
  ]);
});

test('every example script belongs to one defect, and begins with its signature', () => {
  const folder = join(import.meta.dirname, '../../examples/tidb-defects');
  const scripts = TIDB_DEFECTS.flatMap(({ script }) => script ?? []);
  expect(scripts.toSorted()).toEqual(readdirSync(folder).sort());
  for (const { script, signatures } of TIDB_DEFECTS.filter((one) => one.script)) {
    const [title = ''] = readFileSync(join(folder, script ?? ''), 'utf8').split('\n');
    expect(
      signatures.some((one) => title.slice(3).startsWith(one)),
      title,
    ).toBe(true);
  }
});

test('the panic of a result set that KILL has closed is known until its fix', () => {
  const killed = (version: string): ContractFinding =>
    finding('session panic: executor.recordSet.NewChunk', {
      version,
      observed: 'runtime error: invalid memory address or nil pointer dereference',
      stack: 'executor.(*recordSet).NewChunk\nresultset.(*tidbResultSet).NewChunk',
    });
  expect([killed('v8.5.6'), killed('v9.0.0')].map(issueOf)).toEqual([64618, undefined]);
});

test('a hung aggregation is known only if a worker of its spill cannot send its error', () => {
  const goroutine = (state: string, ...functions: string[]): string =>
    [`goroutine ×1 [${state}]:`, ...functions.map((name) => `${name}\n\tfile.go:1`)].join('\n');
  const isKnown = (version: string, ...stacks: string[]): boolean => {
    const hang = finding('hang: aggregate.HashAggExec.Close', {
      version,
      stack: stacks.join('\n\n'),
    });
    return withKnownDefect(hang).knownDefect !== undefined;
  };
  const [sender, worker] = ['aggregate.recoveryHashAgg', 'aggregate.(*HashAggExec).spill.func1'];
  expect(isKnown('v8.5.3', goroutine('chan send', sender, worker))).toBe(true);
  expect(isKnown('v7.5.7', goroutine('chan send', sender, worker))).toBe(false);
  expect(isKnown('v8.5.3', goroutine('chan send', sender), goroutine('select', worker))).toBe(
    false,
  );
});
