import { ER } from '../../../base/error-codes.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import { Projection } from '../executor/basic/projection.ts';
import type { Compiled } from '../executor/context.ts';
import { columnInSessionZone } from '../executor/expression/dates/zoned.ts';
import { compile } from '../executor/expression/expression.ts';
import { columnAt, constant } from '../executor/expression/expression-constant.ts';
import { type Assigned, defaultOf } from '../executor/write/assign.ts';
import type { Change } from '../executor/write/change.ts';
import { compileChecks } from '../executor/write/check-constraints.ts';
import { generatedColumns } from '../executor/write/generate.ts';
import { InsertExecutor } from '../executor/write/insert.ts';
import { type ModifiedTable, ModifyRows } from '../executor/write/modify.ts';
import {
  type ColumnInfo,
  checkChangeable,
  columnNamed,
  columnsAt,
  databaseOf,
  ROW_ID,
  type TableInfo,
  visibleColumns,
} from '../schema/catalog.ts';
import type { SqlType } from '../schema/catalog-type.ts';
import { type Links, referencesFrom, referencesTo } from '../schema/foreign-keys.ts';
import type {
  Assignment,
  ColumnReference,
  Delete,
  Expression,
  Insert,
  QueryExpression,
  Select,
  Update,
} from '../sql/ast/ast.ts';
import { columnNode, itemNode } from '../sql/ast/nodes.ts';
import { aggregatesIn, conjuncts, looseColumns } from '../sql/ast/walk.ts';
import { ambiguousColumn, inClause, unknownColumn } from './clause.ts';
import { planFrom } from './join/from.ts';
import { sortAndLimit } from './order-by.ts';
import { withoutRowAlias } from './row-alias.ts';
import {
  findColumn,
  numericSetting,
  type PlanEnvironment,
  type Scope,
  type ScopeColumn,
  ScopeResolver,
} from './scope.ts';
import { PlanResolver, type Pool, type Source, type Usage } from './source.ts';

/** Plans INSERT and REPLACE. Throws 1046, 1054, 1110, 1136, 1142, 1146. */
export function planInsert(insert: Insert, env: PlanEnvironment): Change {
  const database = databaseOf(env, insert.table);
  checkChangeable('INSERT', database, insert.table.name);
  const table = env.schema.table(database, insert.table.name);
  const named = insert.columns.map((name) => writtenColumn(table, name));
  const columns = (named.length === 0 ? visibleColumns(table) : named).map(({ offset }) => offset);
  const twice = columns.find((offset, i) => columns.indexOf(offset) < i);
  if (twice !== undefined) {
    throw new SqlError(
      ER.FIELD_SPECIFIED_TWICE,
      `Column '${table.columns[twice]?.name}' specified twice`,
    );
  }
  const { source } = insert;
  const mode = insert.replace ? 'replace' : insert.ignore ? 'ignore' : 'insert';
  checkGeneratedValues(table, columns, source);
  const generated = generatedColumns(table, env.session);
  const target = {
    table,
    columns,
    generated,
    checks: compileChecks(table, env.session),
    links: linksOf(table, env),
  };
  const onDuplicateWith = (given: Scope): Assigned[] => {
    const resolver = new DuplicateResolver(env, table, given);
    return withoutRowAlias(insert, table, columnsAt(table, columns)).map((assignment) => {
      const column = writtenColumn(table, assignment.column.name);
      return { at: column.offset, column, value: assigned(table, column, assignment, resolver) };
    });
  };
  if (source.kind === 'query') {
    const { plan, count, seen, scope } = planSource(source.query, tableScope(table), insert, env);
    if (count !== columns.length) throw countError(1);
    const onDuplicate = onDuplicateWith(scope);
    return new InsertExecutor({
      ...target,
      source: plan,
      mode,
      onDuplicate,
      seen,
      referencesColumns: false,
    });
  }
  const onDuplicate = onDuplicateWith([]);
  const resolver = new InsertResolver(env, tableScope(table));
  const written = columnsAt(table, columns);
  const rows = source.rows.map((row, i) => {
    if (row.length === 0 && insert.columns.length === 0) return columns.map(() => undefined);
    if (row.length !== columns.length) throw countError(i + 1);
    return row.map((value, at) => insertedValue(value, written[at] as ColumnInfo, resolver));
  });
  const { refers } = resolver;
  return new InsertExecutor({
    ...target,
    source: rows,
    mode,
    onDuplicate,
    seen: [],
    referencesColumns: refers,
  });
}

/** Undefined for DEFAULT. As in TiDB, DEFAULT does not allocate an AUTO_RANDOM id. */
function insertedValue(value: Expression, column: ColumnInfo, resolver: InsertResolver) {
  if (!isDefault(value, column)) return compile(value, resolver);
  const { zone } = resolver.session.settings;
  if (column.autoRandom === undefined) return undefined;
  return defaultOf({ ...column, autoIncrement: false }, zone);
}

function countError(row: number): SqlError {
  return new SqlError(
    ER.WRONG_VALUE_COUNT_ON_ROW,
    `Column count doesn't match value count at row ${row}`,
  );
}

function writtenColumn(table: TableInfo, name: string): ColumnInfo {
  const column = columnNamed(table, name);
  if (column?.hidden) {
    throw new SqlError(
      ER.UNKNOWN_ERROR,
      `insert, update and replace statements for ${ROW_ID} are not supported`,
    );
  }
  if (column !== undefined) return column;
  throw new SqlError(ER.BAD_FIELD_ERROR, `Unknown column '${name}' in 'field list'`);
}

/** Whether a value is DEFAULT, which a generated column also accepts as DEFAULT(itself). */
function isDefault(value: Expression, column?: ColumnInfo): boolean {
  if (value.kind !== 'default') return false;
  if (value.column === undefined) return true;
  const isOwn = value.column.name.toLowerCase() === column?.name.toLowerCase();
  return isOwn && column?.generated !== undefined;
}

function assigned(
  table: TableInfo,
  column: ColumnInfo,
  { column: target, value }: Assignment,
  resolver: ScopeResolver,
): Compiled {
  if (column.generated !== undefined) {
    if (!isDefault(value, column)) throw valueForGenerated(table, column);
    // It keeps its value until the row's generated columns are computed.
    return resolver.column(target);
  }
  if (isDefault(value)) return defaultOf(column, resolver.session.settings.zone);
  return compile(value, resolver);
}

/** Throws 3105 if an INSERT gives a generated column anything but DEFAULT. */
function checkGeneratedValues(table: TableInfo, columns: number[], source: Insert['source']): void {
  for (const [i, column] of columnsAt(table, columns).entries()) {
    if (column.generated === undefined) continue;
    const isGiven =
      source.kind === 'query' || source.rows.some((row) => row[i] && !isDefault(row[i], column));
    if (isGiven) throw valueForGenerated(table, column);
  }
}

function valueForGenerated(table: TableInfo, { name }: ColumnInfo): SqlError {
  const subject = `generated column '${name}' in table '${table.name}'`;
  return new SqlError(
    ER.NON_DEFAULT_VALUE_FOR_GENERATED_COLUMN,
    `The value specified for ${subject} is not allowed.`,
  );
}

/** In VALUES, a column name refers to the new row's value so far. */
class InsertResolver extends ScopeResolver {
  refers = false;

  override column(reference: ColumnReference): Compiled {
    this.refers = true;
    return super.column(reference);
  }
}

/**
 * In ON DUPLICATE KEY UPDATE, a name refers to the existing row and VALUES(name) to the new one.
 */
class DuplicateResolver extends ScopeResolver {
  /** @param given columns of the source query */
  constructor(
    env: PlanEnvironment,
    private readonly table: TableInfo,
    given: Scope,
  ) {
    super(env, [...tableScope(table), ...given]);
  }

  protected override applied(): Compiled {
    throw notSimulated('a correlated subquery in ON DUPLICATE KEY UPDATE');
  }

  override insertedValue(reference: ColumnReference): Compiled {
    const at = findColumn(tableScope(this.table), reference);
    if (at === undefined) throw unknownColumn(reference);
    const { type } = this.table.columns[at] as ColumnInfo;
    const inserted = constant(type, (ctx) => ctx.inserted[at] ?? null);
    return columnInSessionZone(inserted, this.session.settings.zone);
  }
}

function tableScope(table: TableInfo): Scope {
  return table.columns.map((info) => ({
    database: table.database.toLowerCase(),
    table: table.name.toLowerCase(),
    name: info.lowerName,
    type: info.type,
    info,
    hidden: info.hidden,
    label: info.lowerName,
    distinct: 1,
  }));
}

/** Plans UPDATE of one table or a join. Throws 1054, 1288. */
export function planUpdate(update: Update, env: PlanEnvironment): Change {
  const { source, resolver } = planAffectedRows(update, env);
  const tables: ModifiedTable[] = [];
  const assignments = update.assignments.map((assignment) => {
    const reference = assignment.column;
    const at = findColumn(source.scope, reference);
    if (at === undefined) throw unknownColumn(reference);
    const column = source.scope[at] as ScopeColumn;
    const target =
      tables.find((each) => each.columns.includes(at)) ?? targetOf(column, source, env);
    if (target === undefined) {
      throw new SqlError(
        ER.NON_UPDATABLE_TABLE,
        `The target table ${column.table} of the UPDATE is not updatable`,
      );
    }
    if (!tables.includes(target)) {
      if (tables.some(({ table }) => table.id === target.table.id)) {
        throw notSimulated('an UPDATE of one table under two names');
      }
      tables.push(target);
    }
    const info = writtenColumn(target.table, column.name);
    return { at, column: info, value: assigned(target.table, info, assignment, resolver) };
  });
  return new ModifyRows({ rows: resolver.plan, tables, assignments, ignore: update.ignore });
}

/** Plans DELETE from one table or several. Throws 1109, 1221. */
export function planDelete(statement: Delete, env: PlanEnvironment): Change {
  const { from, targets, orderBy, limit, ignore } = statement;
  const clause = orderBy.length > 0 ? 'ORDER BY' : limit && 'LIMIT';
  if (targets.length > 0 && clause)
    throw new SqlError(ER.WRONG_USAGE, `Incorrect usage of DELETE and ${clause}`);
  if (targets.length === 0 && from.kind === 'table') {
    checkChangeable('DELETE', from.table.schema ?? env.database, from.table.name);
  }
  const { source, resolver } = planAffectedRows(statement, env);
  const names =
    targets.length === 0
      ? source.locks.map(({ alias, table }) => ({ table: alias, database: table.database }))
      : targets.map(({ name, schema }) => ({ table: name, database: schema }));
  const tables = names.map((name) => {
    const target = targetOf(name, source, env);
    if (target !== undefined) return target;
    throw new SqlError(
      ER.UNKNOWN_TABLE,
      `Unknown table '${name.table.toLowerCase()}' in MULTI DELETE`,
    );
  });
  if (tables.length === 0 && from.kind === 'table') {
    throw new SqlError(
      ER.NON_UPDATABLE_TABLE,
      `The target table ${from.table.name} of the DELETE is not updatable`,
    );
  }
  return new ModifyRows({ rows: resolver.plan, tables, assignments: undefined, ignore });
}

/**
 * Plans the rows that an UPDATE or DELETE affects, with all columns of all its tables. Subqueries
 * in assignments may still extend the resolver's plan.
 */
function planAffectedRows(statement: Update | Delete, env: PlanEnvironment) {
  const pool: Pool = new Set(conjuncts(statement.where));
  const usage: Usage = { all: true, names: new Set(), handles: true };
  const source = asWritten(planFrom(statement.from, pool, usage, env));
  const resolver = new PlanResolver(env, { ...source, leaf: undefined });
  inClause('where clause', () => resolver.filter([...pool]));
  resolver.plan = sortAndLimit(statement, resolver);
  return { source, resolver };
}

/** Where joins have changed the order of columns, a projection restores it. */
function asWritten(source: Source): Source {
  const { plan, scope, wildcard, locks } = source;
  if (wildcard.every((at, i) => at > (wildcard[i - 1] ?? -1))) return source;
  const order = [...wildcard, ...[...scope.keys()].filter((at) => !wildcard.includes(at))];
  const columns = order.map((at) => scope[at] as ScopeColumn);
  const items = order.map((at, i) => columnAt(at, (columns[i] as ScopeColumn).type));
  const shown = columns.map(({ label }) => label).join(', ');
  const moved = locks.map((lock) => ({
    ...lock,
    handle: lock.handle.map((at) => order.indexOf(at)),
  }));
  return {
    plan: new Projection(plan, items, shown),
    scope: columns,
    locks: moved,
    wildcard: wildcard.map((_, i) => i),
  };
}

/**
 * The named table and its column positions; undefined if it is not updatable. An unqualified name
 * prefers the session's database, then any table with that alias.
 */
function targetOf(
  name: { readonly database: string | undefined; readonly table: string },
  { scope, locks }: Source,
  env: PlanEnvironment,
): ModifiedTable | undefined {
  const alias = name.table.toLowerCase();
  const wanted = (name.database ?? env.database).toLowerCase();
  const named = locks.filter((locked) => locked.alias === alias);
  const inPlace = named.find(({ table }) => table.database.toLowerCase() === wanted);
  const found = inPlace ?? (name.database === undefined ? named[0] : undefined);
  if (found === undefined) return undefined;
  const { table } = found;
  const columns = table.columns.map(
    ({ name }) => findColumn(scope, columnNode(name, alias, table.database)) ?? -1,
  );
  const generated = generatedColumns(table, env.session);
  return {
    table,
    columns,
    generated,
    checks: compileChecks(table, env.session),
    links: linksOf(table, env),
  };
}

/** The foreign keys to check when a table's rows change; undefined if there are none. */
function linksOf(table: TableInfo, env: PlanEnvironment): Links | undefined {
  if (!env.profile.sql.checksForeignKeys) return undefined;
  const from = referencesFrom(env.schema, table);
  const to = referencesTo(env.schema, table);
  if (from.length + to.length === 0) return undefined;
  return numericSetting('foreign_key_checks', env) === 1 ? { from, to } : undefined;
}

/**
 * Plans the query of an INSERT. A column in ON DUPLICATE KEY UPDATE that the table lacks refers to
 * the query, even to an unselected column unless the query is grouped. The plan may therefore have
 * more than the `count` selected columns; `seen` gives the positions of `scope`. Throws 1052.
 */
function planSource(
  query: QueryExpression,
  table: Scope,
  { onDuplicate }: Insert,
  env: PlanEnvironment,
) {
  const named = columnsNamed(onDuplicate);
  const foreign = named.filter((reference) => findColumn(table, reference) === undefined);
  const widens = foreign.length > 0 && readsRows(query);
  const added = widens ? foreign : [];
  const items = added.map((column) => itemNode(column));
  const wider = widens ? { ...query, items: [...query.items, ...items] } : query;
  const { plan, names } = env.planQuery(wider, env);
  const count = names.length - added.length;
  const outputs = names.slice(0, count).map((name) => name.toLowerCase());
  const twice = named.find(
    ({ table: owner, name }) => owner === undefined && outputs.includes(name.toLowerCase()),
  );
  if (twice !== undefined && !foreign.includes(twice)) throw ambiguousColumn(twice.name);
  const scope =
    added.length > 0
      ? added.map((reference, i) => seenAs(reference, plan.types[count + i] as SqlType))
      : outputs.map((name, i) => seenAs(columnNode(name), plan.types[i] as SqlType));
  const first = names.length - scope.length;
  return { plan, count, seen: scope.map((_, i) => first + i), scope };
}

/** The distinct columns that assignments reference, outside subqueries. */
function columnsNamed(assignments: readonly Assignment[]): ColumnReference[] {
  const found = new Map<string, ColumnReference>();
  for (const column of looseColumns(assignments.map(({ value }) => value))) {
    const { schema = '', table = '', name } = column;
    found.set(`${schema}.${table}.${name}`.toLowerCase(), column);
  }
  return [...found.values()];
}

/** Whether each row of a query comes from one row of its tables. */
function readsRows(query: QueryExpression): query is Select {
  if (query.kind !== 'select' || query.distinct || query.groupBy.length > 0) return false;
  return aggregatesIn([query.items, query.having, query.orderBy]).length === 0;
}

function seenAs({ schema = '', table = '', name }: ColumnReference, type: SqlType): ScopeColumn {
  const qualifier = { database: schema.toLowerCase(), table: table.toLowerCase() };
  const label = name.toLowerCase();
  return { ...qualifier, name: label, type, shadowed: table !== '', label, distinct: 1 };
}
