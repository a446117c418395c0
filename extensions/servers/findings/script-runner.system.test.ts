/** A report's script and its program send what was measured. A served cluster records them. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import type { ContractFinding } from '../../../checker/contract/finding.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import { SqlError } from '../../../cluster/shared/errors.ts';
import { reproProgram } from '../../../reports/bug-report/repro-program.ts';
import { statementsOf } from '../../../reports/bug-report/repro-script.ts';
import { type Misbehaviour, spoilServed } from '../../../testing/runs/misbehaviours.ts';
import { withParts } from '../../../testing/samples/with-parts.ts';
import { connectorJFlags } from '../../serve/testing/connector-j.ts';
import { quotaCommand } from '../testing/quota-command.ts';
import { FindingRepeater } from './repeater.ts';

const { folder, server } = quotaCommand();

const ORIGIN = { version: 'TiDB v8.5.0', build: '', quotedFolder: 'run', command: '' };

function findingWith(steps: Partial<Scenario>, more: Partial<ContractFinding>): ContractFinding {
  const scenario: Scenario = {
    setup: ['CREATE TABLE t (a INT)', 'INSERT INTO t VALUES (1), (2), (3)'],
    settings: ['SET tidb_executor_concurrency = 1'],
    past: [],
    sql: 'SELECT a FROM t',
    quotaBytes: 2 ** 20,
    ...steps,
  };
  const facts = { signature: '', count: 1, expected: '', observed: '', ...scenario, scenario };
  return withParts({ ...facts, ...more } as ContractFinding);
}

test('a repetition is the whole script in one session, and a checksum counts rows', async () => {
  const { port, source } = await server([], 'v8.5.0', 'SELECT 1');
  const sessions = new Map<object, string[]>();
  const losesRow: Misbehaviour['act'] = ({ sql, session, send }, quotaBytes) => {
    const unmarked = sql.replaceAll(/_w\d+| COMMENT=.*/g, '');
    sessions.set(session, [...(sessions.get(session) ?? []), `${unmarked};`]);
    return send(quotaBytes < 2 ** 30 ? sql.replace(/SELECT a FROM \w+/, '$& WHERE a > 1') : sql);
  };
  spoilServed(source, { act: losesRow }, /./);
  const finding = findingWith(
    { past: ['BEGIN'] },
    {
      signature: 'wrong result: missing rows',
      kind: 'wrong result',
      output: { rows: 3, checksumOf: ['a'] },
    },
  );
  const where = { target: `mysql://root@127.0.0.1:${port}/test` };
  const repeated = await FindingRepeater.using(where, { say() {}, stopping: () => false }, (one) =>
    one.repeat(finding),
  );
  expect(repeated.rate).toEqual({ failed: 20, of: 20 });
  expect(repeated.finding.observed).toContain(
    '2 rows instead of 3 rows; for example, it lacked the row (1)',
  );
  const script = statementsOf(finding);
  const repetitions = [...sessions.values()]
    .filter((sent) => sent.includes('SET tidb_mem_quota_query = 1048576;'))
    // The last session only looks for the differing values.
    .slice(0, -1)
    // The audit of the session's trackers comes before and after the script.
    .map((sent) => sent.slice(sent.indexOf(script[0] ?? '')).slice(0, script.length));
  expect(repetitions).toEqual(Array.from({ length: 20 }, () => script));
});

test.each([
  ['SELECT a FROM t WHERE a > 0', 0],
  ['SELECT a FROM t WHERE a > 1', 20],
])('a script with the reference %s fails %i times', async (referenceSql, failed) => {
  const { port } = await server([], 'v8.5.0', 'SELECT 1');
  const finding = findingWith(
    { referenceSql, quotaBytes: 2 ** 30 },
    { signature: 'wrong result: plans disagree', kind: 'wrong result' },
  );
  const where = { target: `mysql://root@127.0.0.1:${port}/test` };
  const { rate } = await FindingRepeater.using(where, { say() {}, stopping: () => false }, (one) =>
    one.repeat(finding),
  );
  expect(statementsOf(finding)).toContain(`${referenceSql};`);
  expect(rate.failed).toBe(failed);
});

test.each([
  ['may be cancelled under the quota of its session', {}, []],
  [
    'must succeed after the quota of a hint',
    { quotaSource: 'SET_VAR' },
    ['session panic: next statement failed'],
  ],
] as const)('the ROLLBACK after a statement %s', async (_, source, signatures) => {
  const { port, source: served } = await server([], 'v8.5.0', 'SELECT 1');
  const pressed = new WeakSet<object>();
  const cancelsRollback: Misbehaviour['act'] = ({ sql, session, send }) => {
    if (sql.includes('tidb_mem_quota_query = 1048576')) pressed.add(session);
    if (sql !== 'ROLLBACK' || !pressed.delete(session)) return send(sql);
    return Promise.reject(new SqlError(8175, 'Your query has been cancelled'));
  };
  spoilServed(served, { act: cancelsRollback }, /./);
  const finding = findingWith({ past: ['BEGIN'], ...source }, { signature: 'other', kind: 'leak' });
  const where = { target: `mysql://root@127.0.0.1:${port}/test` };
  const { others } = await FindingRepeater.using(
    where,
    { say() {}, stopping: () => false },
    (one) => one.repeat(finding),
  );
  expect(others).toEqual(signatures);
});

test.each([
  [{ protocol: 'prepared' }, /^3 rows, checksum/],
  [{ event: 'slow reader', eventAt: 10, sql: "SELECT a, 'é\\n' FROM t" }, /^3 rows, checksum/],
  [{ event: 'KILL', eventAt: 300, sql: 'SELECT a FROM t WHERE slow' }, /ERROR: .*interrupted/],
  [{ event: 'disconnect', eventAt: 300, sql: 'SELECT a FROM t WHERE slow' }, /^ERROR: .*link/],
] as const)('the program for %j compiles, and takes that step', async (steps, output) => {
  const { port, source } = await server([], 'v8.5.0', 'SELECT 1');
  // Virtual time would pass at once, so the statement waits for the KILL in wall time.
  let kill = (_: SqlError): void => {};
  const waitsForKill: Misbehaviour['act'] = ({ sql, send }) => {
    if (sql.includes('slow')) {
      return new Promise((_, reject) => {
        kill = reject;
      });
    }
    kill(new SqlError(1317, 'Query execution was interrupted'));
    return send('SELECT 1');
  };
  spoilServed(source, { act: waitsForKill }, /WHERE slow|^KILL TIDB QUERY \d+$/);
  const file = join(folder, 'Repro.java');
  writeFileSync(file, reproProgram(findingWith(steps, { kind: 'leak' }), ORIGIN) ?? '');
  const { stdout } = await execa('java', [...connectorJFlags(), file, `127.0.0.1:${port}/test`]);
  expect(stdout).toMatch(output);
});
