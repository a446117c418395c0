import { setTimeout as sleep } from 'node:timers/promises';
import { LockFactory } from '@verrou/core';
import { knexStore } from '@verrou/core/drivers/knex';
import knex from 'knex';
import { DATABASE_URL } from '../database.ts';

const connection = knex({ client: 'mysql2', connection: DATABASE_URL });
const locks = new LockFactory(knexStore({ connection }).factory());

/** Returns when the work began, or nothing if the lease would not have lasted. */
export async function workUnderLock(workMs: number): Promise<number | undefined> {
  const lock = locks.createLock('only', '10s');
  const [, beganMs] = await lock.run(async () => {
    if ((lock.getRemainingTime() ?? 0) < 2 * workMs) return undefined;
    const nowMs = Date.now();
    await sleep(workMs);
    return nowMs;
  });
  return beganMs ?? undefined;
}
