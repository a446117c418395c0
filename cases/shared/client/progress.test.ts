import { expect, test } from 'vitest';
import { ScriptedDatabase } from '../../../testing/runs/scripted-database.ts';
import { proveProgress } from './case-client.ts';
import { Client } from './client.ts';

/** The operations recorded for a client that never succeeds. */
async function failing(interrupted: boolean): Promise<string[]> {
  const database = new ScriptedDatabase(() => []);
  const { context } = database;
  const stuck = {
    name: 'client-4',
    client: new Client(context, { process: 4, processes: 5, node: 0, spread: true }),
    settled: async () => {},
    abandon: () => {},
    lastError: () => 'no connection',
    async attempt() {
      database.stopping = interrupted;
      return false;
    },
  };
  await database.during(proveProgress(stuck, 1_000_000));
  return database.ops.map(({ f, outcome }) => `${f} ${outcome}`);
}

test('a client that misses its deadline records a failure, unless interrupted', async () => {
  expect(await failing(false)).toEqual(['progress fail']);
  expect(await failing(true)).toEqual([]);
});
