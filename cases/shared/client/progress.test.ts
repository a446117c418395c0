import { expect, test } from 'vitest';
import { SECOND_US } from '../../../base/time-units.ts';
import { ScriptedDatabase } from '../../../testing/runs/scripted-database.ts';
import { proveProgress } from './case-client.ts';
import { Client } from './client.ts';

/** What `proveProgress` needs of a client, apart from its attempts. */
function idleClient({ context }: ScriptedDatabase) {
  return {
    name: 'client-4',
    client: new Client(context, { process: 4, processes: 5, node: 0, spread: true }),
    settled: async () => {},
    abandon: () => {},
    lastError: () => 'no connection',
  };
}

/** The operations recorded for a client that never succeeds. */
async function failing(interrupted: boolean): Promise<string[]> {
  const database = new ScriptedDatabase(() => []);
  const stuck = {
    ...idleClient(database),
    async attempt() {
      database.stopping = interrupted;
      return false;
    },
  };
  await database.during(proveProgress(stuck, 1_000_000));
  return database.ops.map(({ f, outcome }) => `${f} ${outcome}`);
}

test.each([
  ['ends', 600 * SECOND_US, 'ok'],
  ['loops forever', Number.POSITIVE_INFINITY, 'fail'],
])('the bound excludes the CPU time of an operation that %s', async (_, needsUs, outcome) => {
  const database = new ScriptedDatabase(() => []);
  const { context } = database;
  const computing = {
    ...idleClient(database),
    get workUs() {
      return context.nowUs();
    },
    attempt: () =>
      Number.isFinite(needsUs)
        ? context.sleepUs(needsUs).then(() => true)
        : new Promise<boolean>(() => {}),
  };
  await database.during(proveProgress(computing, 120 * SECOND_US));
  expect(database.ops.map((op) => op.outcome)).toEqual([outcome]);
});

test('a client that misses its deadline records a failure, unless interrupted', async () => {
  expect(await failing(false)).toEqual(['progress fail']);
  expect(await failing(true)).toEqual([]);
});
