import { randomUUID } from 'node:crypto';
import { transaction } from './database.ts';

/** Has a bug: a COMMIT whose response is lost may have committed, and the retry pays again. */
export function pay(wallet: number, order: number): Promise<void> {
  return transaction(async (db) => {
    await db.execute('INSERT INTO payments VALUES (?, ?)', [randomUUID(), order]);
    await db.execute('UPDATE wallets SET cents = cents - 100 WHERE id = ?', [wallet]);
  });
}
