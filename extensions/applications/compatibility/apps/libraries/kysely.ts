import { type Generated, type JSONColumnType, Kysely, MysqlDialect, sql } from 'kysely';
import { jsonArrayFrom } from 'kysely/helpers/mysql';
import { type Migration, Migrator } from 'kysely/migration';
import { createPool } from 'mysql2';
import { type Bank, DATABASE_URL, type Details, POOL_SIZE, type Profile } from '../bank.ts';

interface Tables {
  accounts: { id: number; balance: Generated<number>; profile: JSONColumnType<Profile> };
  transfers: {
    id: number;
    account_id: number;
    note: string;
    details: JSONColumnType<Details>;
    created_at: Date;
  };
}

const pool = createPool({ uri: DATABASE_URL, connectionLimit: POOL_SIZE });
const db = new Kysely<Tables>({ dialect: new MysqlDialect({ pool }) });

const migrations: Record<string, Migration> = {
  '1-init': {
    async up({ schema }) {
      await schema
        .createTable('accounts')
        .addColumn('id', 'integer', (column) => column.primaryKey())
        .addColumn('balance', 'integer', (column) => column.notNull().defaultTo(0))
        .addColumn('profile', 'json', (column) => column.notNull())
        .addColumn('tier', 'varchar(10)', (column) =>
          column.generatedAlwaysAs(sql`profile->>'$.tier'`),
        )
        .execute();
      await schema
        .createTable('transfers')
        .addColumn('id', 'integer', (column) => column.primaryKey())
        .addColumn('account_id', 'integer', (column) => column.references('accounts.id'))
        .addColumn('note', 'varchar(100)')
        .addColumn('details', 'json')
        .addColumn('created_at', 'datetime(3)')
        .execute();
    },
  },
  '2-shorten-note': {
    up: ({ schema }) =>
      schema.alterTable('transfers').modifyColumn('note', 'varchar(20)').execute(),
  },
};

export default {
  async migrate() {
    const provider = { getMigrations: async () => migrations };
    const { error } = await new Migrator({ db, provider }).migrateToLatest();
    if (error !== undefined) throw error;
  },
  open: (id, profile) =>
    db
      .insertInto('accounts')
      .values({ id, profile: JSON.stringify(profile) })
      .execute(),
  transfer: (id, from, to) =>
    db.transaction().execute(async (transaction) => {
      const add = (account: number, amount: number) =>
        transaction
          .updateTable('accounts')
          .set((row) => ({ balance: row('balance', '+', amount) }))
          .where('id', '=', account)
          .execute();
      await add(from, -1);
      await add(to, 1);
      const details = JSON.stringify({ to });
      const row = { id, account_id: from, note: 'rent', details, created_at: new Date() };
      await transaction.insertInto('transfers').values(row).execute();
    }),
  statement: (id, tier) =>
    db
      .selectFrom('accounts')
      .select(({ selectFrom }) => [
        'profile',
        jsonArrayFrom(
          selectFrom('transfers')
            .select(['id', 'details'])
            .whereRef('account_id', '=', 'accounts.id'),
        ).as('transfers'),
      ])
      .where('id', '=', id)
      .where(({ ref }) => ref('profile', '->>$').key('tier'), '=', tier)
      .executeTakeFirst(),
} satisfies Bank;
