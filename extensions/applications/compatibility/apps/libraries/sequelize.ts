import { DataTypes, Sequelize } from 'sequelize';
import { SequelizeStorage, Umzug } from 'umzug';
import { type Bank, DATABASE_URL, POOL_SIZE, type Statement } from '../bank.ts';

const sequelize = new Sequelize(DATABASE_URL, {
  logging: false,
  pool: { max: POOL_SIZE },
  define: { timestamps: false },
});

const accounts = () => ({
  id: { type: DataTypes.INTEGER, primaryKey: true },
  balance: { type: DataTypes.INTEGER, allowNull: false, defaultValue: 0 },
  profile: DataTypes.JSON,
});

const transfers = (noteLength: number) => ({
  id: { type: DataTypes.INTEGER, primaryKey: true },
  account_id: { type: DataTypes.INTEGER, references: { model: 'accounts', key: 'id' } },
  note: DataTypes.STRING(noteLength),
  details: DataTypes.JSON,
  created_at: DataTypes.DATE(3),
});

const Account = sequelize.define('account', accounts());
const Transfer = sequelize.define('transfer', transfers(20));
Account.hasMany(Transfer, { foreignKey: 'account_id' });

const schema = sequelize.getQueryInterface();
const migrations = [
  {
    name: '1-init',
    async up() {
      await schema.createTable('accounts', accounts());
      await schema.createTable('transfers', transfers(100));
    },
  },
  {
    name: '2-shorten-note',
    up: () => schema.changeColumn('transfers', 'note', DataTypes.STRING(20)),
  },
];

export default {
  migrate: () =>
    new Umzug({ migrations, storage: new SequelizeStorage({ sequelize }), logger: undefined }).up(),
  open: (id, profile) => Account.create({ id, profile }),
  transfer: (id, from, to) =>
    sequelize.transaction(async (transaction) => {
      await Account.decrement('balance', { where: { id: from }, transaction });
      await Account.increment('balance', { where: { id: to }, transaction });
      const row = { id, account_id: from, note: 'rent', details: { to }, created_at: new Date() };
      await Transfer.create(row, { transaction });
    }),
  async statement(id, tier) {
    const account = await Account.findOne({ where: { id, profile: { tier } }, include: Transfer });
    return account?.toJSON<Statement>();
  },
} satisfies Bank;
