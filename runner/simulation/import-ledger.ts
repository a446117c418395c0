import type { LoadLedger } from '../../cases/ledger/ledger-loader.ts';
import { LEDGER_F, type LoadValue } from '../../checker/ledger/ledger-ops.ts';
import type { Column } from '../../cluster/shared/columns/column.ts';
import type { LoadableCluster } from '../../cluster/surface.ts';

/** Ledgers of this size or more are bulk-imported: INSERTs would take a tenth of an hour's run. */
export const IMPORTED_ROWS = 10_000;

/** Bulk-imports the same rows that the loader's INSERT statements would create. */
export function importLedger({ importer }: LoadableCluster): LoadLedger {
  return async (ctx, _clients, rows) => {
    const columns = importer.columnsOf('test', 'ledger_accounts');
    const column = (index: number) => columns[index] as Column;
    const [causality, group, amount, balance] = [column(0), column(1), column(2), column(3)];
    const account = column(7);
    const { length } = rows;
    const names = Array.from({ length: rows.accounts + 1 }, (_, number) => `acc${number}`);
    for (let row = 0; row < length; row++) {
      causality.push(rows.cid[row] as number);
      group.push(rows.group(row));
      amount.push(rows.amount[row] as number);
      balance.push(rows.balance[row] as number);
      account.push(names[rows.account[row] as number] as string);
    }
    for (const each of columns) each.length = length;
    const invokedAtUs = ctx.nowUs();
    await importer.load('test', 'ledger_accounts', { columns, length });
    const value: LoadValue = { from: 1, until: length + 1 };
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
