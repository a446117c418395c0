import { Migration, Migrator } from '@mikro-orm/migrations';
import { defineEntity, LockMode, MikroORM, p } from '@mikro-orm/mysql';
import { type Bank, DATABASE_URL, type Details, POOL_SIZE, type Profile } from '../bank.ts';

const Account = defineEntity({
  name: 'Account',
  tableName: 'accounts',
  properties: {
    id: p.integer().primary().autoincrement(false),
    balance: p.integer().default(0),
    profile: p.json<Profile>(),
    transfers: () => p.oneToMany(Transfer).mappedBy('account'),
  },
});

const Transfer = defineEntity({
  name: 'Transfer',
  tableName: 'transfers',
  properties: {
    id: p.integer().primary().autoincrement(false),
    account: () => p.manyToOne(Account),
    note: p.string().length(100),
    details: p.json<Details>(),
    createdAt: p.datetime(3),
  },
});

class Init extends Migration {
  /** The statements that `migration:create` would write: the entities against an empty database. */
  override async up(): Promise<void> {
    const difference = await orm.schema.getUpdateSchemaSQL({ wrap: false, dropTables: false });
    for (const statement of difference.split('\n').filter(Boolean)) this.addSql(statement);
  }
}

class ShortenNote extends Migration {
  override async up(): Promise<void> {
    this.addSql('alter table `transfers` modify `note` varchar(20) not null;');
  }
}

const orm = await MikroORM.init({
  clientUrl: DATABASE_URL,
  pool: { max: POOL_SIZE },
  entities: [Account, Transfer],
  extensions: [Migrator],
  migrations: { migrationsList: [Init, ShortenNote], snapshot: false, silent: true },
});

export default {
  migrate: () => orm.migrator.up(),
  open: (id, profile) => orm.em.fork().insert(Account, { id, profile }),
  transfer: (id, from, to) =>
    orm.em.fork().transactional(async (em) => {
      const lockMode = LockMode.PESSIMISTIC_WRITE;
      const account = await em.findOneOrFail(Account, from, { lockMode });
      account.balance--;
      (await em.findOneOrFail(Account, to, { lockMode })).balance++;
      em.create(Transfer, { id, account, note: 'rent', details: { to }, createdAt: new Date() });
    }),
  async statement(id, tier) {
    const where = { id, profile: { tier } };
    const account = await orm.em.fork().findOne(Account, where, { populate: ['transfers'] });
    if (account === null) return undefined;
    const transfers = account.transfers.map(({ id, details }) => ({ id, details }));
    return { profile: account.profile, transfers };
  },
} satisfies Bank;
