import { setTimeout as sleep } from 'node:timers/promises';
import { createPool, type PoolConnection } from 'mysql2/promise';

const { DATABASE_URL: uri = 'mysql://root@localhost:4000/test' } = process.env;
export const pool = createPool({ uri, connectionLimit: 5 });

const TRANSIENT = ['PROTOCOL_CONNECTION_LOST', 'ECONNRESET', 'ECONNREFUSED', 'ER_LOCK_DEADLOCK'];
const ATTEMPTS = 5;

/** Runs a transaction, and retries it with backoff after a transient error. */
export async function transaction(work: (db: PoolConnection) => Promise<void>): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    let db: PoolConnection | undefined;
    try {
      db = await pool.getConnection();
      await db.beginTransaction();
      await work(db);
      await db.commit();
      return;
    } catch (error) {
      await db?.rollback().catch(() => {});
      const { code = '' } = error as NodeJS.ErrnoException;
      if (attempt === ATTEMPTS || !TRANSIENT.includes(code)) throw error;
    } finally {
      db?.release();
    }
    await sleep(50 * 2 ** attempt * Math.random());
  }
}
