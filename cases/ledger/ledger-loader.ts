import { LEDGER_F, type LoadValue } from '../../checker/ledger/ledger-ops.ts';
import type { CaseContext } from '../case.ts';
import type { Client } from '../client.ts';
import { executeWithRetry } from '../statements/setup.ts';
import { modeOf } from '../txn-mode.ts';
import type { LedgerOptions } from './ledger-options.ts';
import { createLedger, DROP_TABLE, insertAccounts, setTxnMode } from './ledger-sql.ts';

const BATCH = 100;
/** How long tipocket waits for SET GLOBAL to reach every node. */
const SETTLE_US = 5_000_000;

/** Creates the initial rows of `acc1` to `accN`, and records that in the history. */
export type LoadAccounts = typeof loadAccounts;

/** Sets the transaction mode and creates the empty table. */
export async function createTable(client: Client, options: LedgerOptions): Promise<void> {
  const { primaryKey, tableFeatures } = options;
  const txnMode = modeOf(options.txnMode, 0);
  const { source, isVirtual } = client.ctx;
  const { dialect } = source;
  if (dialect !== 'mysql' && source.beginWith !== undefined) {
    source.beginWith(setTxnMode(txnMode, 'session'));
  } else if (dialect !== 'mysql') {
    await executeWithRetry(client, setTxnMode(txnMode));
    client.close();
    await client.ctx.sleepUs(SETTLE_US);
  }
  await executeWithRetry(client, DROP_TABLE);
  await executeWithRetry(client, createLedger(primaryKey, { dialect, isVirtual }, tableFeatures));
  client.close();
}

/** Inserts the initial rows of `acc1` to `accN` in batches, with all `clients` in parallel. */
export async function loadAccounts(
  ctx: CaseContext,
  clients: readonly Client[],
  accounts: number,
): Promise<void> {
  let next = 1;
  const work = async (client: Client): Promise<void> => {
    while (next <= accounts && !ctx.stopping()) {
      const value: LoadValue = { from: next, until: Math.min(next + BATCH, accounts + 1) };
      next = value.until;
      const random = ctx.rng(`ledger-load-${value.from}`);
      const invokedAtUs = ctx.nowUs();
      // Generated once, so that retrying a committed batch hits a duplicate key instead of
      // inserting it twice.
      const sql = insertAccounts(value.from, value.until, () => random.nextInt63());
      await executeWithRetry(client, { sql, rows: value.until - value.from });
      client.record({ f: LEDGER_F.load, outcome: 'ok', value, invokedAtUs });
    }
    client.close();
  };
  await Promise.all(clients.map(work));
}
