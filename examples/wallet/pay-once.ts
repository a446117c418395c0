import { randomUUID } from 'node:crypto';
import type { ResultSetHeader } from 'mysql2/promise';
import { transaction } from './database.ts';

/** All attempts share one key, so a retry finds the payment of an earlier attempt. */
export function pay(wallet: number, order: number): Promise<void> {
  const id = randomUUID();
  return transaction(async (db) => {
    const insert = 'INSERT IGNORE INTO payments VALUES (?, ?)';
    const [{ affectedRows }] = await db.execute<ResultSetHeader>(insert, [id, order]);
    if (affectedRows === 0) return;
    await db.execute('UPDATE wallets SET cents = cents - 100 WHERE id = ?', [wallet]);
  });
}
