import { count } from '../../base/counted.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { span } from '../../base/virtual-time.ts';
import { LEDGER_F, type LoadValue } from '../../checker/ledger/ledger-ops.ts';
import type { LoadedLedger } from '../../checker/ledger/loaded-ledger.ts';
import type { CaseContext } from '../shared/case.ts';
import type { Client } from '../shared/client/client.ts';
import { executeWithRetry } from '../shared/statements/setup.ts';
import { modeOf } from '../shared/txn-mode.ts';
import type { LedgerOptions } from './ledger-options.ts';
import { createLedger, DROP_TABLE, insertLoaded, setTxnMode } from './ledger-sql.ts';

/** Even, so that the two rows of a transfer are in one batch. */
const BATCH = 100;
/** How long tipocket waits for SET GLOBAL to reach every node. */
const SETTLE_US = 5_000_000;

/** Creates the rows with which the ledger starts, and records that in the history. */
export type LoadLedger = typeof insertLedger;

/** Sets the transaction mode and creates the empty table. */
export async function createTable(client: Client, options: LedgerOptions): Promise<void> {
  const { primaryKey, tableFeatures } = options;
  const txnMode = modeOf(options.txnMode, 0);
  const { source, missingSql } = client.ctx;
  const { dialect } = source;
  if (dialect !== 'mysql' && source.beginWith !== undefined) {
    source.beginWith(setTxnMode(txnMode, 'session'));
  } else if (dialect !== 'mysql') {
    await executeWithRetry(client, setTxnMode(txnMode));
    client.close();
    await client.ctx.sleepUs(SETTLE_US);
  }
  await executeWithRetry(client, DROP_TABLE);
  await executeWithRetry(client, createLedger(primaryKey, { dialect, missingSql }, tableFeatures));
  client.close();
}

/** Inserts the rows in batches, with all `clients` in parallel. */
export async function insertLedger(
  ctx: CaseContext,
  clients: readonly Client[],
  rows: LoadedLedger,
): Promise<void> {
  const onLoaded = progressOf(ctx, rows.length);
  let next = 1;
  const work = async (client: Client): Promise<void> => {
    while (next <= rows.length && !ctx.stopping()) {
      const last = next <= rows.accounts ? rows.accounts : rows.length;
      const value: LoadValue = { from: next, until: Math.min(next + BATCH, last + 1) };
      next = value.until;
      const invokedAtUs = ctx.nowUs();
      const length = value.until - value.from;
      // The retry of a committed batch hits a duplicate key, so no row is inserted twice.
      await executeWithRetry(client, { sql: insertLoaded(rows, value), rows: length });
      client.record({ f: LEDGER_F.load, outcome: 'ok', value, invokedAtUs });
      onLoaded(length);
    }
    client.close();
  };
  await Promise.all(clients.map(work));
}

const PROGRESS_US = 15 * SECOND_US;

/** Says now and then how far the load of real servers has come. */
function progressOf(ctx: CaseContext, total: number): (rows: number) => void {
  const fromUs = ctx.nowUs();
  let saidUs = fromUs;
  let done = 0;
  return (rows) => {
    done += rows;
    if (ctx.isVirtual || ctx.nowUs() - saidUs < PROGRESS_US) return;
    saidUs = ctx.nowUs();
    const leftUs = ((saidUs - fromUs) * (total - done)) / done;
    ctx.log(`loaded ${count(done)} of ${count(total)} rows; ${span(leftUs)} left`);
  };
}
