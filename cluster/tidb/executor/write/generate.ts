/** Computes generated columns. Source: TiDB `executor/insert_common.go`, `fillRow`. */

import { notSimulated } from '../../../shared/errors.ts';
import type { Stored } from '../../../shared/key.ts';
import { type ColumnInfo, columnNamed, type TableInfo } from '../../schema/catalog.ts';
import type { Expression } from '../../sql/ast/ast.ts';
import type { Compiled, SessionView, StatementContext } from '../context.ts';
import { columnInSessionZone } from '../expression/dates/zoned.ts';
import { compile, type Resolver } from '../expression/expression.ts';
import { columnAt } from '../expression/expression-constant.ts';
import { type Assigned, assign, rowChunk, type WriteSite } from './assign.ts';

/** Compiles an expression of a table's definition over its rows. Throws 1111, 1235, 1305, … */
export function compileOverRow(
  expression: Expression,
  table: TableInfo | undefined,
  session: SessionView,
): Compiled {
  const refuse = (): never => {
    throw notSimulated("this expression in a table's definition");
  };
  const resolver: Resolver = {
    session,
    paramTypes: [],
    variableTypes: new Map(),
    column: ({ name, table: owner }) => {
      if (table === undefined || (owner !== undefined && session.profile.database === 'tidb'))
        return refuse();
      const { offset, type } = columnNamed(table, name) as ColumnInfo;
      return columnInSessionZone(columnAt(offset, type), session.settings.zone);
    },
    replaced: () => undefined,
    subquery: refuse,
    insertedValue: refuse,
    defaultValue: refuse,
    volatile: refuse,
  };
  return compile(expression, resolver);
}

/** Compiles a table's generated columns, in order. */
export function generatedColumns(table: TableInfo, session: SessionView): Assigned[] {
  return table.columns.flatMap((column) => {
    if (column.generated === undefined) return [];
    return {
      at: column.offset,
      column,
      value: compileOverRow(column.generated.expression, table, session),
    };
  });
}

/** Sets the generated columns of a row. Each sees those before it. */
export function generate(
  ctx: StatementContext,
  row: Stored[],
  generated: readonly Assigned[],
  site: WriteSite,
): void {
  if (generated.length === 0) return;
  const chunk = rowChunk(row);
  for (const { at, column, value } of generated) {
    row[at] = assign(value.evaluate(ctx, chunk, 0), value.type, column, ctx, site);
  }
}
