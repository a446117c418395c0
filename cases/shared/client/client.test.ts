import { describe, expect, it } from 'vitest';
import { ConnectionLost } from '../../../cluster/shared/errors.ts';
import { ScriptedDatabase } from '../../../testing/runs/scripted-database.ts';
import { Client } from './client.ts';

const OPTIONS = { process: 4, processes: 10, node: 0, spread: true };

/** A database that refuses the first `refusals` connections, and a log of all attempts. */
function refusing(refusals: number) {
  const attempts: { readonly node: number; readonly atUs: number }[] = [];
  const database = new ScriptedDatabase(
    () => [],
    (node, atUs) => (attempts.push({ node, atUs }) <= refusals ? new ConnectionLost() : undefined),
  );
  const pausesMs = () =>
    attempts.slice(1).map(({ atUs }, i) => (atUs - (attempts[i]?.atUs ?? 0) - 1_000) / 1_000);
  return { database, attempts, pausesMs };
}

describe('a client', () => {
  it('backs off exponentially, from 100 ms up to 2 s, before it reconnects', async () => {
    const { database, pausesMs, attempts } = refusing(7);
    const client = new Client(database.context, OPTIONS);
    expect(await database.during(client.open(60_000_000))).toBeDefined();
    expect(pausesMs()).toEqual([100, 200, 400, 800, 1600, 2000, 2000]);
    expect(attempts.map(({ node }) => node)).toEqual([0, 1, 0, 1, 0, 1, 0, 1]);
  });

  it('can leave out the think time between BEGIN and the first use of a table', async () => {
    const { database } = refusing(0);
    const ctx = { ...database.context, avoidedDefects: ['incomplete index'] as const };
    const client = new Client(ctx, { ...OPTIONS, thinkUs: 1_000 });
    client.thinksUntil = { hasPassed: false } as Client['thinksUntil'];
    const session = await database.during(client.open(60_000_000));
    const thinksAfter = async (sql: string): Promise<boolean> => {
      await database.during(Promise.resolve(session?.execute(sql)));
      return Array.from({ length: 200 }).some(() => session?.think?.() !== undefined);
    };
    expect(await thinksAfter('BEGIN')).toBe(false);
    expect(await thinksAfter('SELECT a FROM t')).toBe(true);
  });

  it('does not fail over unless `spread` is set', async () => {
    const { database, attempts } = refusing(3);
    const client = new Client(database.context, { ...OPTIONS, spread: false });
    await database.during(client.open(60_000_000));
    expect(attempts.map(({ node }) => node)).toEqual([0, 0, 0, 0]);
  });

  it('connects to another node if its own has left the cluster', async () => {
    const { database, attempts } = refusing(0);
    const client = new Client(database.context, { ...OPTIONS, node: 1 });
    database.nodeCount = 1;
    await database.during(client.open(60_000_000));
    expect(attempts.map(({ node }) => node)).toEqual([0]);
  });

  it('returns to its first node at the failback time after a failover', async () => {
    const { database, attempts } = refusing(1);
    const client = new Client({ ...database.context, failbackUs: 5_000_000 }, OPTIONS);
    const nodesAfter = async (us: number): Promise<number[]> => {
      await database.during(database.context.sleepUs(us));
      client.rebalance();
      await database.during(client.open(60_000_000));
      return attempts.map(({ node }) => node);
    };
    expect(await nodesAfter(0)).toEqual([0, 1]);
    expect(await nodesAfter(4_000_000)).toEqual([0, 1]);
    expect(await nodesAfter(1_000_000)).toEqual([0, 1, 0]);
  });

  it('gives up at the deadline', async () => {
    const { database } = refusing(1000);
    const client = new Client(database.context, OPTIONS);
    expect(await database.during(client.open(5_000_000))).toBeUndefined();
  });

  it('reuses its session until it drops it, and resets the backoff after a success', async () => {
    const { database, pausesMs } = refusing(2);
    const client = new Client(database.context, OPTIONS);
    const first = await database.during(client.open(60_000_000));
    expect(await database.during(client.open(60_000_000))).toBe(first);
    client.succeeded();
    client.drop();
    expect(await database.during(client.open(60_000_000))).not.toBe(first);
    expect(pausesMs()).toEqual([100, 200, 100]);
  });

  it('gets a new process number when it is retired', () => {
    const client = new Client(refusing(0).database.context, OPTIONS);
    client.retire();
    client.retire();
    expect(client.process).toBe(24);
  });
});
