import type { StatementContext } from '../executor/context.ts';
import { toStored } from '../executor/expression/value.ts';
import { type Executor, executorOfChunk, Plan } from '../executor/plan.ts';
import { columnFor } from '../executor/rows/columns.ts';
import type { SystemTable } from '../information-schema/described-table.ts';
import { PSEUDO_ROWS } from './reading/estimate.ts';
import type { PlannedQuery } from './scope.ts';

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
    return executorOfChunk({ columns, length: rows.length });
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
