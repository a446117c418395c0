import { fileURLToPath } from 'node:url';
import { and, eq, relations, sql } from 'drizzle-orm';
import { datetime, int, json, mysqlTable, varchar } from 'drizzle-orm/mysql-core';
import { drizzle } from 'drizzle-orm/mysql2';
import { migrate } from 'drizzle-orm/mysql2/migrator';
import { createPool } from 'mysql2/promise';
import { type Bank, DATABASE_URL, POOL_SIZE } from '../bank.ts';

const accounts = mysqlTable('accounts', {
  id: int().primaryKey(),
  balance: int().notNull().default(0),
  profile: json().notNull(),
});

const transfers = mysqlTable('transfers', {
  id: int().primaryKey(),
  accountId: int('account_id')
    .notNull()
    .references(() => accounts.id),
  note: varchar({ length: 20 }).notNull(),
  details: json().notNull(),
  createdAt: datetime('created_at', { fsp: 3 }).notNull(),
});

const schema = {
  accounts,
  transfers,
  ofAccounts: relations(accounts, ({ many }) => ({ transfers: many(transfers) })),
  ofTransfers: relations(transfers, ({ one }) => ({
    account: one(accounts, { fields: [transfers.accountId], references: [accounts.id] }),
  })),
};

const pool = createPool({ uri: DATABASE_URL, connectionLimit: POOL_SIZE });
// The default mode reads relations with LATERAL, which TiDB does not have.
const db = drizzle(pool, { schema, mode: 'planetscale' });
const migrationsFolder = fileURLToPath(new URL('../migrations/drizzle', import.meta.url));

export default {
  migrate: () => migrate(db, { migrationsFolder }),
  open: (id, profile) => db.insert(accounts).values({ id, profile }),
  transfer: (id, from, to) =>
    db.transaction(async (transaction) => {
      const add = (account: number, amount: number) =>
        transaction
          .update(accounts)
          .set({ balance: sql`${accounts.balance} + ${amount}` })
          .where(eq(accounts.id, account));
      await add(from, -1);
      await add(to, 1);
      const row = { id, accountId: from, note: 'rent', details: { to }, createdAt: new Date() };
      await transaction.insert(transfers).values(row);
    }),
  statement: (id, tier) =>
    db.query.accounts.findFirst({
      where: and(eq(accounts.id, id), sql`${accounts.profile}->>'$.tier' = ${tier}`),
      with: { transfers: { orderBy: transfers.id } },
    }),
} satisfies Bank;
