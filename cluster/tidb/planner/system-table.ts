import type { StatementContext } from '../executor/context.ts';
import { toStored, type Value } from '../executor/expression/value.ts';
import { type Executor, Plan, ready } from '../executor/plan.ts';
import { columnFor } from '../executor/rows/columns.ts';
import type { SqlType } from '../schema/catalog-type.ts';
import { PSEUDO_ROWS } from './reading/estimate.ts';
import type { PlannedQuery } from './scope.ts';

/** A column as SHOW COLUMNS and INFORMATION_SCHEMA.COLUMNS describe it. */
export interface DescribedColumn {
  readonly name: string;
  readonly type: SqlType;
  readonly nullable: boolean;
  readonly key: 'PRI' | 'UNI' | 'MUL' | '';
  /** The default value. */
  readonly defaultValue: string | null;
  readonly extra: string;
  /** The expression of a generated column. */
  readonly generation?: string | undefined;
  readonly comment: string;
}

/** A virtual table whose rows are generated when it is read. */
export interface SystemTable<Column = Pick<DescribedColumn, 'name' | 'type'>> {
  /** In upper case, as TiDB writes it. */
  readonly name: string;
  readonly columns: readonly Column[];
  /** Its current rows. */
  rows(): readonly (readonly Value[])[];
}

/** Full scan of a system table. Source: TiDB `MemTableReaderExec`. */
class MemTableScan extends Plan {
  readonly name = 'MemTableScan';
  readonly holds = ['system-table'] as const;
  override estimate = PSEUDO_ROWS;

  constructor(private readonly table: SystemTable) {
    super([]);
    this.types = table.columns.map(({ type }) => type);
  }

  protected override access(): string {
    return `table:${this.table.name}`;
  }

  protected start(ctx: StatementContext): Executor {
    const rows = this.table.rows();
    const columns = this.types.map((type, at) => {
      const column = columnFor(type, ctx);
      for (const row of rows) column.push(toStored(row[at] ?? null, type));
      return column;
    });
    return ready({ columns, length: rows.length });
  }
}

export function planSystemTable(table: SystemTable): PlannedQuery {
  return {
    plan: new MemTableScan(table),
    names: table.columns.map(({ name }) => name),
    columns: table.columns.map(({ name }) => ({
      label: `information_schema.${table.name.toLowerCase()}.${name.toLowerCase()}`,
      distinct: PSEUDO_ROWS,
    })),
  };
}
