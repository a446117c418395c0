/** The bank's clients and its check, the same for every library. */
import { deepStrictEqual, ok, strictEqual } from 'node:assert';
import type { Op } from 'wavetank';
import { type CompletedRequest, defineApp, type Host, type Query } from 'wavetank/app';
import type { Bank, Profile, Statement } from './bank.ts';

const ACCOUNTS = [1, 2, 3, 4, 5, 6];

function profileOf(account: number): Profile {
  return { tier: account % 2 === 0 ? 'gold' : 'basic', tags: ['é', `"${account}"`] };
}

export function bankCase(file: URL) {
  const load = async (host: Host) => (await host.import<{ default: Bank }>(file)).default;
  return defineApp({
    name: 'bank',
    concurrency: 4,
    settleMs: 1000,
    async setup(host) {
      const bank = await load(host);
      await bank.migrate();
      for (const account of ACCOUNTS) await bank.open(account, profileOf(account));
    },
    start: load,
    request(random, id) {
      const from = 1 + random.nextInt(ACCOUNTS.length);
      const to = (from % ACCOUNTS.length) + 1;
      if (id % 3 !== 0) {
        const perform = async (bank: Bank) => void (await bank.transfer(id, from, to));
        return { f: 'transfer', value: id, perform };
      }
      const perform = async (bank: Bank) => {
        const found = await bank.statement(from, 'gold');
        const transfers = found?.transfers.map(({ id, details }) => ({ id, details }));
        return found === undefined ? 'none' : { profile: found.profile, transfers };
      };
      return { f: 'statement', value: from, perform };
    },
    async check(query, history) {
      await checkMigrated(query);
      const transfers = await query<Transfer>(
        `SELECT id, account_id AS source, CAST(details->'$.to' AS SIGNED) AS target FROM transfers`,
      );
      await checkBalances(query, transfers);
      for (const request of history) if (request.outcome === 'ok') checkResult(request, transfers);
    },
  });
}

export function bankCounts(succeeded: readonly Op[]): Record<string, number> {
  const nested = succeeded.filter(({ value }) => (value as Statement).transfers?.length > 0);
  return {
    transfers: succeeded.filter(({ f }) => f === 'transfer').length,
    'nested reads': nested.length,
  };
}

interface Transfer {
  readonly id: number;
  readonly source: number;
  readonly target: number;
}

async function checkMigrated(query: Query): Promise<void> {
  const [note] = await query<{ Type: string }>("SHOW COLUMNS FROM transfers LIKE 'note'");
  strictEqual(note?.Type, 'varchar(20)', 'the second migration did not run');
}

async function checkBalances(query: Query, transfers: readonly Transfer[]): Promise<void> {
  const expected = ACCOUNTS.map((id) => {
    const received = transfers.filter(({ target }) => target === id).length;
    return { id, balance: received - transfers.filter(({ source }) => source === id).length };
  });
  deepStrictEqual(await query('SELECT id, balance FROM accounts ORDER BY id'), expected);
}

function checkResult(
  { f, request, value }: CompletedRequest,
  transfers: readonly Transfer[],
): void {
  if (f === 'transfer') {
    ok(
      transfers.some(({ id }) => id === request),
      `transfer ${request} was lost`,
    );
    return;
  }
  const profile = profileOf(Number(request));
  if (profile.tier !== 'gold') {
    strictEqual(value, 'none');
    return;
  }
  const statement = value as Statement;
  deepStrictEqual(statement.profile, profile);
  for (const { id, details } of statement.transfers) {
    const stored = transfers.find((transfer) => transfer.id === id);
    deepStrictEqual([request, details], [stored?.source, { to: stored?.target }]);
  }
}
