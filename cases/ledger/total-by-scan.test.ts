import { expect, test } from 'vitest';
import { SqlError } from '../../cluster/shared/errors.ts';
import type { Session } from '../../cluster/shared/session.ts';
import { ScriptedDatabase } from '../../testing/runs/scripted-database.ts';
import { Client } from '../shared/client/client.ts';
import { TableSlices } from './ledger-table-scan.ts';
import { totalByScan } from './total-by-scan.ts';

const SUCCESS = 0;

/** Sums a table on a server that fails its queries with these codes, and has 5 in each slice. */
async function sumWith(codes: number[], currentTs = () => '7') {
  const database = new ScriptedDatabase((sql) => {
    if (sql.includes('tidb_current_ts')) return [[currentTs()]];
    const code = codes.shift() ?? SUCCESS;
    return code === SUCCESS
      ? [
          ['acc1', 7, 1, 3, 5],
          ['acc1', 8, 0, 2, 2],
        ]
      : new SqlError(code, 'failed');
  });
  const options = { process: 0, processes: 1, node: 0, spread: false, thinkUs: 0 };
  const client = new Client(database.context, options);
  const session = (await database.during(client.open(Number.POSITIVE_INFINITY))) as Session;
  const value = await database.during(totalByScan(client, session, new TableSlices(384)));
  const errors = database.ops.map(({ error }) => error);
  return { ...value, errors, sent: database.seen.map(({ sql }) => sql) };
}

test('a slice that meets a fault is retried alone, and its error is recorded', async () => {
  const { sent, ...result } = await sumWith([SUCCESS, 9005]);
  expect(result).toEqual({ total: '10', parts: 2, rows: 4, errors: ['9005 failed'] });
  expect(sent.filter((sql) => sql.includes('ledger_accounts'))).toHaveLength(3);
});

test('a slice that exceeds the quota is halved, and the quota stays active', async () => {
  const { sent, ...result } = await sumWith([8175]);
  expect(result).toEqual({ total: '15', parts: 3, rows: 6, errors: ['8175 failed'] });
  expect(sent.join()).not.toContain('tidb_mem_quota_query');
});

test("the server's memory limit splits a slice only after three retries", async () => {
  expect(await sumWith([8176, 8176, 8176])).toMatchObject({ parts: 2 });
  expect(await sumWith([8176, 8176, 8176, 8176])).toMatchObject({ parts: 3 });
});

test('an error that ends the transaction fails the verification', async () => {
  const timestamps = ['7'];
  const summing = sumWith([SUCCESS, 8175], () => timestamps.pop() ?? '0');
  await expect(summing).rejects.toMatchObject({ code: 8175 });
});

test.each([8175, 8176, 9005])('a persistent error %i fails the verification', async (code) => {
  await expect(sumWith(new Array(100).fill(code))).rejects.toMatchObject({ code });
});
