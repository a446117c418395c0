import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { SimulatedSql } from '../../testing/sql/simulated-sql.ts';
import type { Session } from '../shared/session.ts';

/** A session on tidb-0 holds a lock that a session on tidb-1 wants. */
async function heldLock() {
  const sql = new SimulatedSql('v8.5.0', 1, 2);
  const [holder, other] = [await sql.connect(0), await sql.connect(1)];
  const ask = async (session: Session, call: string) => {
    const sinceUs = sql.nowUs;
    const { rows } = await sql.execute(session, `SELECT ${call}`);
    return { result: rows[0]?.[0], seconds: (sql.nowUs - sinceUs) / SECOND_US };
  };
  expect((await ask(holder, "GET_LOCK('job', 0)")).result).toBe(1);
  const node = sql.cluster.nodes().find(({ name }) => name === 'tidb-0')?.id ?? -1;
  return { cluster: sql.cluster, node, holder, other, ask };
}

test('a user lock excludes other nodes beyond its TTL, until its connection closes', async () => {
  const { holder, other, ask } = await heldLock();
  const refused = await ask(other, "GET_LOCK('job', 25)");
  expect(refused.result).toBe(0);
  expect(refused.seconds).toBeGreaterThanOrEqual(25);
  const waiting = ask(other, "GET_LOCK('job', 25)");
  holder.close();
  const granted = await waiting;
  expect(granted.result).toBe(1);
  expect(granted.seconds).toBeLessThan(2);
});

test('the user lock of a dead node is free when its TTL has expired', async () => {
  const { cluster, node, other, ask } = await heldLock();
  cluster.kill(node);
  const { result, seconds } = await ask(other, "GET_LOCK('job', 60)");
  expect(result).toBe(1);
  expect(seconds).toBeGreaterThan(19);
  expect(seconds).toBeLessThan(23);
});

test('a paused node loses its user lock, and its holder is not told', async () => {
  const { cluster, node, holder, other, ask } = await heldLock();
  cluster.pause(node);
  expect((await ask(other, "GET_LOCK('job', 60)")).result).toBe(1);
  cluster.resume(node);
  expect((await ask(holder, "IS_USED_LOCK('job') = CONNECTION_ID()")).result).toBe(1);
  // Releasing the lost lock must not release its successor.
  expect((await ask(holder, "RELEASE_LOCK('job')")).result).toBe(1);
  expect((await ask(holder, "GET_LOCK('job', 0)")).result).toBe(0);
});

test('a connection that closes while it waits does not keep the lock', async () => {
  const { holder, other, ask } = await heldLock();
  other.execute("SELECT GET_LOCK('job', 60)").catch(() => {});
  await ask(holder, 'SLEEP(0.5)');
  other.close();
  await ask(holder, "RELEASE_LOCK('job')");
  await ask(holder, 'SLEEP(1.5)');
  expect((await ask(holder, "GET_LOCK('job', 0)")).result).toBe(1);
});
