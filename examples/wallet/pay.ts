import { randomUUID } from 'node:crypto';
import { transaction } from './database.ts';

export function pay(wallet: number, order: number): Promise<void> {
  return transaction(async (db) => {
    await db.execute('INSERT INTO payments VALUES (?, ?)', [randomUUID(), order]);
    await db.execute('UPDATE wallets SET cents = cents - 100 WHERE id = ?', [wallet]);
  });
}
