import knex, { type Knex } from 'knex';
import { type Bank, DATABASE_URL, POOL_SIZE } from '../bank.ts';

const db = knex({ client: 'mysql2', connection: DATABASE_URL, pool: { min: 0, max: POOL_SIZE } });

const migrations: Record<string, Knex.Migration['up']> = {
  async '1-init'({ schema }) {
    await schema
      .createTable('accounts', (table) => {
        table.integer('id').primary();
        table.integer('balance').notNullable().defaultTo(0);
        table.json('profile').notNullable();
      })
      .createTable('transfers', (table) => {
        table.integer('id').primary();
        table.integer('account_id').references('accounts.id');
        table.string('note', 100);
        table.json('details');
        table.datetime('created_at', { precision: 3 });
      });
  },
  '2-shorten-note': ({ schema }) =>
    schema.alterTable('transfers', (table) => table.string('note', 20).alter()),
};

const migrationSource: Knex.MigrationSource<[string, Knex.Migration['up']]> = {
  getMigrations: async () => Object.entries(migrations),
  getMigrationName: ([name]) => name,
  getMigration: async ([, up]) => ({ up, down: async () => {} }),
};

export default {
  migrate: () => db.migrate.latest({ migrationSource }),
  open: (id, profile) => db('accounts').insert({ id, profile: JSON.stringify(profile) }),
  transfer: (id, from, to) =>
    db.transaction(async (transaction) => {
      await transaction('accounts').where({ id: from }).decrement('balance', 1);
      await transaction('accounts').where({ id: to }).increment('balance', 1);
      const details = JSON.stringify({ to });
      const row = { id, account_id: from, note: 'rent', details, created_at: new Date() };
      await transaction('transfers').insert(row);
    }),
  async statement(id, tier) {
    const account = await db('accounts')
      .where({ id })
      .whereJsonPath('profile', '$.tier', '=', tier)
      .first();
    return account && { ...account, transfers: await db('transfers').where({ account_id: id }) };
  },
} satisfies Bank;
