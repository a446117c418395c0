import { expect, test } from 'vitest';
import { judge } from '../../../checker/contract/judge.ts';
import { signatureOf } from '../../../checker/contract/signature.ts';
import { ConnectionLost, SqlError } from '../../../cluster/shared/errors.ts';
import { fakePressureSession } from '../../../testing/sql/fake-pressure-session.ts';
import type { ServerAccess } from '../server-access.ts';
import { QuotaClimb } from './quota-climb.ts';

const QUOTAS = [1, 100, 10_000, 2 ** 30];
const CANCELLED = new SqlError(8175, 'cancelled');

/** Changes the one table, and returns the statement's rows. */
type Behaviour = (quotaBytes: number, table: number[]) => number[];

async function signaturesOf(isWrite: boolean, behave: Behaviour): Promise<string[]> {
  let [table, saved, quotaBytes] = [[1], [1], 2 ** 30];
  const execute = async (sql: string) => {
    quotaBytes = Number(/quota_query = (\d+)/.exec(sql)?.[1] ?? quotaBytes);
    if (sql === 'BEGIN') saved = [...table];
    if (sql === 'ROLLBACK') table = saved;
    const rows = sql === 'statement' ? behave(quotaBytes, table) : table;
    return { rows: rows.map((value) => [value]), affectedRows: 0 };
  };
  const session = fakePressureSession(execute, () => 0);
  const statement = {
    sql: 'statement',
    isWrite,
    canRehearse: isWrite,
    tables: isWrite ? ['t'] : [],
    determined: 'rows',
  } as const;
  const climb = new QuotaClimb({} as ServerAccess, session, statement, async (record) => record);
  await climb.climb(QUOTAS);
  return climb.steps.flatMap((step) => judge(step).map(signatureOf));
}

function fail(error: Error): never {
  throw error;
}

let next = 0;

test.each<[string, boolean, Behaviour, string[]]>([
  [
    'is cancelled, and then returns its rows',
    false,
    (quota) => (quota < 1000 ? fail(CANCELLED) : [1]),
    [],
  ],
  ['varies by itself', false, () => [next++], []],
  ['fails by itself', true, () => fail(new SqlError(1062, 'duplicate')), []],
  ['writes a new value each time', true, (_, table) => [table.push(next++)], []],
  [
    'loses a row under pressure',
    false,
    (quota) => (quota < 1000 ? [1] : [1, 2]),
    ['wrong result: missing rows'],
  ],
  [
    'writes another row under pressure',
    true,
    (quota, table) => [table.push(quota)],
    ['wrong result: different rows'],
  ],
  [
    'keeps a row although it is cancelled',
    true,
    (quota, table) => (table.push(2) && quota < 1000 ? fail(CANCELLED) : []),
    ['wrong result: a failed statement changed rows'],
  ],
  [
    'loses its connection',
    true,
    (quota) => (quota === 1 ? fail(new ConnectionLost()) : []),
    ['session panic: connection lost'],
  ],
  [
    'has an internal error under pressure',
    false,
    (quota) => (quota === 1 ? fail(new SqlError(1105, 'closed')) : []),
    ['wrong error: 1105 closed'],
  ],
])('a statement that %s', async (_, isWrite, behaviour, signatures) => {
  expect(await signaturesOf(isWrite, behaviour)).toEqual(signatures);
});
