/**
 * The abstract syntax tree, which every later stage of the SQL layer reads.
 *
 * Each node is plain readonly data, tagged by `kind`, so that a `switch` on the kind is exhaustive
 * and two trees can be compared with deep equality. Names are spelled as written (identifiers
 * ignore case later, in the catalog); keywords and operators appear under one canonical spelling.
 * An absent clause is a property with the value `undefined`, so that V8 gives all nodes of a kind
 * one hidden class.
 *
 * A literal may carry its position among the literals of the statement. The same tree then serves
 * every text that differs only in those literals (see `statement-cache.ts`).
 */
import type { SchemaStatement } from './ast-ddl.ts';
import type { ColumnReference, Expression, OrderItem } from './ast-expression.ts';
import type { QueryExpression, RowLimit, TableName, TableReference, With } from './ast-query.ts';
import type { SessionStatement } from './ast-session.ts';

export type * from './ast-ddl.ts';
export type * from './ast-expression.ts';
export type * from './ast-query.ts';
export type * from './ast-session.ts';

/** Any statement, tagged by `kind`. DESC table is `show` with subject `columns`. */
export type Statement =
  | QueryExpression
  | Insert
  | Update
  | Delete
  | SchemaStatement
  | SessionStatement;

/** `column = value` of UPDATE, INSERT … SET and ON DUPLICATE KEY UPDATE. */
export interface Assignment {
  readonly column: ColumnReference;
  readonly value: Expression;
}

/** INSERT and REPLACE. `INSERT … SET a = 1` is given as columns and one row. */
export interface Insert {
  readonly kind: 'insert';
  readonly replace: boolean;
  readonly ignore: boolean;
  readonly hints: readonly string[];
  readonly table: TableName;
  /** Empty when the statement names none: all columns in their order. */
  readonly columns: readonly string[];
  readonly source: InsertSource;
  readonly onDuplicate: readonly Assignment[];
  /** MySQL's `AS new [(a, b)]`: names for the row that would have been inserted. */
  readonly rowAlias?: { readonly name: string; readonly columns: readonly string[] };
}

export type InsertSource =
  | { readonly kind: 'values'; readonly rows: readonly (readonly Expression[])[] }
  | { readonly kind: 'query'; readonly query: QueryExpression };

/** UPDATE; `from` is a join for the multi-table form. */
export interface Update {
  readonly kind: 'update';
  readonly with: With | undefined;
  readonly ignore: boolean;
  readonly hints: readonly string[];
  readonly from: TableReference;
  readonly assignments: readonly Assignment[];
  readonly where: Expression | undefined;
  readonly orderBy: readonly OrderItem[];
  readonly limit: RowLimit | undefined;
}

/** DELETE. `targets` is empty for `DELETE FROM t …`, else the tables of the multi-table form. */
export interface Delete {
  readonly kind: 'delete';
  readonly with: With | undefined;
  readonly ignore: boolean;
  readonly hints: readonly string[];
  readonly targets: readonly TableName[];
  readonly from: TableReference;
  readonly where: Expression | undefined;
  readonly orderBy: readonly OrderItem[];
  readonly limit: RowLimit | undefined;
}
