import { deepStrictEqual, equal } from 'node:assert';
import { expect, test } from 'vitest';
import { type CaseDefinition, type NamedSession, simulate, UnexpectedAnswer } from './index.ts';

type Perform = (session: NamedSession, coin: number) => Promise<unknown>;

function simulated(perform: Perform, more: Partial<CaseDefinition> = {}) {
  const definition: CaseDefinition = {
    name: 'mine',
    summary: '',
    concurrency: 4,
    tables: ['CREATE TABLE t (id INT PRIMARY KEY, n INT)', 'INSERT INTO t VALUES (0, 0), (1, 0)'],
    client: (random) => () => ({
      f: 'add',
      value: null,
      perform: (session) => perform(session, random.nextInt(2)),
    }),
    rules: { holds: () => undefined },
    ...more,
  };
  return simulate({ case: definition, seed: 1, runTime: '200ms', nemesis: [] });
}

const ADD = 'UPDATE t SET n = n + 1 WHERE id = 1';

test('a deadlock that the case catches is not a lost transaction', async () => {
  const { verdict, history } = await simulated(async (session, first) => {
    const add = (id: number) => session.execute('UPDATE t SET n = n + 1 WHERE id = ?', [id]);
    await add(first);
    return add(1 - first).then(
      () => 'crossed',
      () => 'victim',
    );
  });
  expect(verdict).toBe('valid');
  const claims = (value: string) =>
    new Set(history.filter((op) => op.value === value).map((op) => 'startTs' in op));
  expect([claims('crossed'), claims('victim')]).toEqual([new Set([true]), new Set([false])]);
});

test.each([
  ['rolls back', [ADD, 'ROLLBACK'], 'fail'],
  ['rolls back to a savepoint', ['SAVEPOINT s', ADD, 'ROLLBACK TO s'], 'fail'],
  ['writes after its rollback', [ADD, 'ROLLBACK', ADD], 'info'],
  ['commits', [ADD, '/* early */ COMMIT'], 'info'],
  ['begins again', [ADD, 'BEGIN'], 'info'],
])('the cluster is not blamed if an operation %s', async (_, statements, outcome) => {
  const { cause, history } = await simulated(async (session, coin) => {
    for (const sql of statements) await session.execute(sql);
    if (coin === 1) throw new UnexpectedAnswer('declined');
  });
  expect(cause).toBe('');
  expect(history.find(({ error }) => error === 'declined')?.outcome).toBe(outcome);
});

test.each([
  ['sleeps with a lock for longer than the liveness bound', [ADD, 'SELECT SLEEP(130)']],
  ['can succeed only once', ['INSERT INTO t VALUES (2, 0)']],
])('an operation that %s is no lack of progress', async (_, statements) => {
  const perform: Perform = async (session) => {
    for (const sql of statements) await session.execute(sql);
  };
  expect(await simulated(perform, { concurrency: 2 })).toMatchObject({ cause: '' });
});

test('a final read with wrong SQL makes the run unknown', async () => {
  const perform = (session: NamedSession) => session.execute('SELECT m FROM t');
  const finalReads = [{ f: 'add', value: null, perform }];
  expect(await simulated((session) => session.execute(ADD), { finalReads })).toMatchObject({
    verdict: 'unknown',
    cause: expect.stringMatching(/^a final read was rejected: 1054 /),
  });
});

test('an assertion that fails in an operation is a violation', async () => {
  expect(await simulated(async (_, coin) => equal(coin, 0, 'tails'))).toMatchObject({
    verdict: 'invalid',
    cause: expect.stringMatching(/^an assertion failed: tails, at own-cases\.test\.ts:/),
  });
});

test('a column is read by its name, and its row remains a plain array', async () => {
  const { cause, history } = await simulated(async (session) => {
    const { rows } = await session.execute('SELECT 1, id + 6 qty, 9 length FROM t WHERE id = 1');
    deepStrictEqual(rows, [[1, 7, 9]]);
    return { rows, named: rows.map(({ qty }) => qty) };
  });
  expect(cause).toBe('');
  expect(history.find(({ f }) => f === 'add')?.value).toEqual({ rows: [[1, 7, 9]], named: [7] });
});

test("a rule may ask for Jepsen's type instead of the outcome", async () => {
  const rules: CaseDefinition['rules'] = {
    none: (ops) => (ops.some((op) => 'type' in op && op.type === 'ok') ? 'one is ok' : undefined),
  };
  expect((await simulated((session) => session.execute(ADD), { rules })).cause).toBe('one is ok');
});

test('if no operation succeeds, the cause has the most frequent error', async () => {
  let calls = 0;
  const { cause } = await simulated((session) =>
    session.execute(calls++ === 0 ? 'SELECT n FROM missing' : 'SELECT qyt FROM t'),
  );
  expect(cause).toMatch(/^no operation succeeded; the most frequent error was: 1054 .*'qyt'/);
});

test('a DECIMAL or a DOUBLE can be used as a number', async () => {
  const { history } = await simulated(async (session) => {
    const { rows } = await session.execute('SELECT SUM(id), -1.25, 2e-1 FROM t');
    return rows[0]?.map(Number);
  });
  expect(history.find(({ f }) => f === 'add')?.value).toEqual([1, -1.25, 0.2]);
});
