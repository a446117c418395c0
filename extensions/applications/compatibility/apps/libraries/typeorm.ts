import {
  Column,
  DataSource,
  Entity,
  JoinColumn,
  ManyToOne,
  type MigrationInterface,
  OneToMany,
  PrimaryColumn,
  type QueryRunner,
  Raw,
  Table,
} from 'typeorm';
import { type Bank, DATABASE_URL, type Details, POOL_SIZE, type Profile } from '../bank.ts';

@Entity('accounts')
class Account {
  @PrimaryColumn('int') id = 0;
  @Column('int', { default: 0 }) balance = 0;
  @Column('json') profile?: Profile;
  @OneToMany(
    () => Transfer,
    (transfer) => transfer.account,
  )
  transfers?: Transfer[];
}

@Entity('transfers')
class Transfer {
  @PrimaryColumn('int') id = 0;
  @ManyToOne(() => Account) @JoinColumn({ name: 'account_id' }) account?: Account;
  @Column('varchar', { length: 20 }) note = 'rent';
  @Column('json') details?: Details;
  @Column('datetime', { name: 'created_at', precision: 3 }) createdAt = new Date();
}

class Init1767225600000 implements MigrationInterface {
  async up(runner: QueryRunner): Promise<void> {
    const id = { name: 'id', type: 'int', isPrimary: true };
    const ofAccounts = [
      id,
      { name: 'balance', type: 'int', default: 0 },
      { name: 'profile', type: 'json' },
    ];
    await runner.createTable(new Table({ name: 'accounts', columns: ofAccounts }));
    const columns = [
      id,
      { name: 'account_id', type: 'int' },
      { name: 'note', type: 'varchar', length: '100' },
      { name: 'details', type: 'json' },
      { name: 'created_at', type: 'datetime', precision: 3 },
    ];
    const referenced = { referencedTableName: 'accounts', referencedColumnNames: ['id'] };
    const foreignKeys = [{ columnNames: ['account_id'], ...referenced }];
    await runner.createTable(new Table({ name: 'transfers', columns, foreignKeys }));
  }

  async down(): Promise<void> {}
}

class ShortenNote1767312000000 implements MigrationInterface {
  async up(runner: QueryRunner): Promise<void> {
    const note = (await runner.getTable('transfers'))?.findColumnByName('note')?.clone();
    if (note === undefined) throw new Error('TypeORM does not see transfers.note');
    note.length = '20';
    await runner.changeColumn('transfers', 'note', note);
  }

  async down(): Promise<void> {}
}

const source = await new DataSource({
  type: 'mysql',
  url: DATABASE_URL,
  poolSize: POOL_SIZE,
  entities: [Account, Transfer],
  migrations: [Init1767225600000, ShortenNote1767312000000],
}).initialize();

export default {
  migrate: () => source.runMigrations(),
  open: (id, profile) => source.manager.save(Object.assign(new Account(), { id, profile })),
  transfer: (id, from, to) =>
    source.transaction(async (manager) => {
      await manager.decrement(Account, { id: from }, 'balance', 1);
      await manager.increment(Account, { id: to }, 'balance', 1);
      const row = { id, account: { id: from }, details: { to } };
      await manager.save(Object.assign(new Transfer(), row));
    }),
  async statement(id, tier) {
    const profile = Raw((column) => `JSON_EXTRACT(${column}, '$.tier') = :tier`, { tier });
    const where = { id, profile };
    const account = await source.manager.findOne(Account, {
      where,
      relations: { transfers: true },
    });
    if (account === null) return undefined;
    const transfers = (account.transfers ?? []).map(({ id, details }) => ({ id, details }));
    return { profile: account.profile, transfers };
  },
} satisfies Bank;
