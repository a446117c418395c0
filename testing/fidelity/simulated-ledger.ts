import { ER } from '../../base/error-codes.ts';
import { createLedger, VERIFY } from '../../cases/ledger/ledger-sql.ts';
import type { PrimaryKey } from '../../cases/shared/workload-table.ts';
import type { Column } from '../../cluster/shared/columns/column.ts';
import { SqlError } from '../../cluster/shared/errors.ts';
import type { ProfileName } from '../../cluster/shared/profiles.ts';
import type { Session } from '../../cluster/shared/session.ts';
import { SimulatedSql } from '../sql/simulated-sql.ts';

/** Each account gets its first row, then each gets its second, and so on. */
export interface LedgerTable {
  readonly accounts: number;
  readonly rowsEach: number;
  readonly primaryKey: PrimaryKey;
  /** Only a nonclustered table can have more than one. */
  readonly regions: number;
}

const STEP_US = 100_000;

/** A ledger on which the verification can be tried under several quotas, in one session. */
export class SimulatedLedger {
  private constructor(
    readonly server: SimulatedSql,
    private readonly session: Session,
  ) {}

  static async load(profile: ProfileName, table: LedgerTable, scaleDenominator = 1) {
    const server = new SimulatedSql(profile, scaleDenominator);
    const ledger = new SimulatedLedger(server, await server.connect());
    const accounts = Math.round(table.accounts / scaleDenominator);
    const length = accounts * table.rowsEach;
    await ledger.run(createLedger(table.primaryKey));
    const { importer } = server.cluster;
    const columns = importer.columnsOf('test', 'ledger_accounts');
    const column = (index: number) => columns[index] as Column;
    for (let row = 0; row < length; row++) {
      column(0).push(Math.floor(row / accounts));
      column(1).push(row + 1);
      column(2).push(0);
      column(3).push(0);
      column(7).push(`acc${row % accounts}`);
    }
    for (const each of columns) each.length = length;
    await ledger.settle(importer.load('test', 'ledger_accounts', { columns, length }));
    const starts = Array.from({ length: table.regions }, (_, at) => (length * at) / table.regions);
    const points = starts.slice(1).map((start) => `(${Math.round(start)})`);
    if (points.length > 0) await ledger.run(`SPLIT TABLE ledger_accounts BY ${points}`);
    return ledger;
  }

  run(sql: string) {
    return this.settle(this.session.execute(sql));
  }

  async completesUnder(quotaBytes: number): Promise<boolean> {
    await this.run(`SET tidb_mem_quota_query = ${Math.round(quotaBytes)}`);
    try {
      await this.run(VERIFY);
      return true;
    } catch (error) {
      const codes: readonly number[] = [ER.MEMORY_EXCEED_FOR_QUERY, ER.UNKNOWN_ERROR];
      if (error instanceof SqlError && codes.includes(error.code)) return false;
      throw error;
    }
  }

  /** Takes larger steps than `SimulatedSql`, because a scale model's query takes many seconds. */
  private async settle<T>(work: Promise<T>): Promise<T> {
    const state = { isSettled: false };
    const settled = () => Object.assign(state, { isSettled: true });
    work.then(settled, settled);
    while (!state.isSettled) await this.server.cluster.advanceTo(this.server.nowUs + STEP_US);
    return work;
  }
}
