import { PrismaMariaDb } from '@prisma/adapter-mariadb';
import { type Bank, DATABASE_URL, POOL_SIZE } from '../bank.ts';
import { PrismaClient } from '../generated/client.ts';
import { statementsIn } from '../sql-files.ts';

const adapter = new PrismaMariaDb(`${DATABASE_URL}?connectionLimit=${POOL_SIZE}`);
const prisma = new PrismaClient({ adapter });

export default {
  /** `prisma migrate` is a native program, which cannot reach the simulated cluster. */
  async migrate() {
    for (const statement of statementsIn('prisma')) await prisma.$executeRawUnsafe(statement);
  },
  open: (id, profile) => prisma.account.create({ data: { id, profile: { ...profile } } }),
  transfer: (id, from, to) =>
    prisma.$transaction(async ({ account, transfer }) => {
      await account.update({ where: { id: from }, data: { balance: { decrement: 1 } } });
      await account.update({ where: { id: to }, data: { balance: { increment: 1 } } });
      await transfer.create({ data: { id, accountId: from, note: 'rent', details: { to } } });
    }),
  async statement(id, tier) {
    const AND = [
      { profile: { path: '$.tier', equals: tier } },
      { profile: { path: '$.tags', array_contains: ['é'] } },
    ];
    const where = { id, AND };
    return (await prisma.account.findFirst({ where, include: { transfers: true } })) ?? undefined;
  },
} satisfies Bank;
