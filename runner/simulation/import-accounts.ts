import type { LoadAccounts } from '../../cases/ledger/ledger-loader.ts';
import { LEDGER_F, type LoadValue } from '../../checker/ledger/ledger-ops.ts';
import type { Column } from '../../cluster/shared/columns/column.ts';
import type { LoadableCluster } from '../../cluster/surface.ts';

/** Ledgers of this size or more are bulk-imported: INSERTs would take a tenth of an hour's run. */
export const IMPORTED_ACCOUNTS = 10_000;

/** Bulk-imports the same initial rows that the loader's INSERT statements would create. */
export function importAccounts({ importer }: LoadableCluster): LoadAccounts {
  return async (ctx, _clients, accounts) => {
    const columns = importer.columnsOf('test', 'ledger_accounts');
    const column = (index: number) => columns[index] as Column;
    const [causality, group, amount, balance] = [column(0), column(1), column(2), column(3)];
    const account = column(7);
    const random = ctx.rng('ledger-import');
    for (let number = 1; number <= accounts; number++) {
      for (const zero of [causality, amount, balance]) zero.push(0);
      group.push(random.nextInt63());
      account.push(`acc${number}`);
    }
    for (const each of columns) each.length = accounts;
    const invokedAtUs = ctx.nowUs();
    await importer.load('test', 'ledger_accounts', { columns, length: accounts });
    const value: LoadValue = { from: 1, until: accounts + 1 };
    ctx.history.record({
      process: 0,
      f: LEDGER_F.load,
      outcome: 'ok',
      value,
      invokedAtUs,
      completedAtUs: ctx.nowUs(),
    });
  };
}
