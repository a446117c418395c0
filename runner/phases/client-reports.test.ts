import { expect, test } from 'vitest';
import { withKnownResponses } from '../../checker/contract/known-defects.ts';
import type { PossibleResponses } from '../../checker/statements/record.ts';
import { SqlError } from '../../cluster/shared/errors.ts';
import { ScriptedDatabase, type ScriptedResponse } from '../../testing/runs/scripted-database.ts';
import { ClientReports } from './client-reports.ts';
import { acceptExpected } from './expected-violations.ts';

/** One statement in a transaction on a real server. */
async function judged(
  sql: string,
  possible: PossibleResponses | undefined,
  response: ScriptedResponse,
  around: Partial<ClientReports> = {},
  end = 'ROLLBACK',
) {
  const database = new ScriptedDatabase((sent) => (sent === sql ? response : []));
  const reports = Object.assign(
    new ClientReports({ nowUs: database.context.nowUs, nodes: () => [] }),
    around,
  );
  const session = await database.during(database.context.source.connect());
  session.listeners.push(reports);
  await database.during(session.execute('BEGIN'));
  await database.during(session.execute(sql, undefined, possible).catch(() => {}));
  await database.during(session.execute(end));
  const check = reports.statements.result();
  return { check, verdict: check?.verdict, listed: reports.errors.summary().unexplained.length };
}

test.each([
  [1054, 'SELECT a FROM t', 'invalid', 1],
  [1064, 'SET a = 1', 'invalid', 1],
  [1213, 'SELECT a FROM t', 'invalid', 0],
  [1213, 'SELECT a FROM t FOR UPDATE', 'valid', 0],
  [9005, 'SELECT a FROM t', 'valid', 1],
  [1461, 'SELECT a FROM t', 'valid', 1],
  [7777, 'SELECT a FROM t', 'valid', 1],
])('error %i for the built-in %s is %s, with %i listed', async (code, sql, verdict, listed) => {
  expect(await judged(sql, {}, new SqlError(code, 'no'))).toMatchObject({ verdict, listed });
});

test("a declared error is no failure, nor is the rejection of a user's statement", async () => {
  const duplicate = new SqlError(1062, 'no');
  expect(await judged('INSERT', { errors: [1062] }, duplicate)).toMatchObject({
    verdict: 'valid',
    listed: 0,
  });
  expect(await judged('INSERT', undefined, duplicate)).toMatchObject({
    verdict: undefined,
    listed: 0,
  });
});

test.each([
  ['no', 'invalid', undefined],
  ['yes', 'valid', 1],
  ['unknown', 'unknown', 1],
] as const)(
  'a write of a locked row, after a region change: %s, is %s',
  async (changed, verdict, skipped) => {
    const { check } = await judged('REPLACE', { failsWith: 1205 }, [], {
      regionsLostLocks: () => changed,
    });
    expect([check?.verdict, check?.skipped]).toEqual([verdict, skipped]);
  },
);

test.each([
  ['COMMIT', 'invalid'],
  ['ROLLBACK', 'valid'],
])('a count that needs a lost lock, before a successful %s, is %s', async (end, verdict) => {
  const possible = { affectedRows: [2], affectedAfterLostLock: 0 };
  expect((await judged('REPLACE', possible, [], {}, end)).verdict).toBe(verdict);
});

test.each([
  ['change-partitions', 'valid'],
  ['add-index', 'invalid'],
])('with the known defects, a duplicate in REPLACE during %s is %s', async (change, verdict) => {
  const error = new SqlError(1062, "Duplicate entry '5' for key 't.PRIMARY'");
  const { check } = await judged('REPLACE', {}, error, { schemaChangesSince: () => [change] });
  const list = withKnownResponses(['known-tidb-defects'], 'v8.5.3');
  expect(check && acceptExpected(check, list).verdict).toBe(verdict);
});
