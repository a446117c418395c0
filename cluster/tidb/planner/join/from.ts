import { ER } from '../../../../base/error-codes.ts';
import { SqlError } from '../../../shared/errors.ts';
import { Projection, TableDual } from '../../executor/basic/projection.ts';
import { columnAt } from '../../executor/expression/expression-constant.ts';
import {
  type ColumnInfo,
  databaseOf,
  indexNamed,
  type TableInfo,
  typesAt,
} from '../../schema/catalog.ts';
import { checkDistinct } from '../../schema/check-name.ts';
import type {
  ColumnReference,
  DerivedTable,
  Expression,
  JoinClause,
  QueryExpression,
  Select,
  TableReference,
  TableSource,
} from '../../sql/ast/ast.ts';
import { allOf, columnNode } from '../../sql/ast/nodes.ts';
import { columnsIn, conjuncts, contains, isPure, isQuery, rebuilt } from '../../sql/ast/walk.ts';
import { inClause, subqueryInOn, unknownColumn } from '../clause.ts';
import type { Hints } from '../hints.ts';
import { MIRRORED } from '../reading/bounding.ts';
import { TableEstimate } from '../reading/estimate.ts';
import { TableLeaf } from '../reading/table-leaf.ts';
import { HIDDEN, isPlain, simplifyOuterJoin } from '../rewrite.ts';
import {
  columnOf,
  findColumn,
  type PlanEnvironment,
  type PlannedQuery,
  type Scope,
  type ScopeColumn,
  ScopeResolver,
  type WantedColumns,
} from '../scope.ts';
import { filtered, type Pool, qualified, type Source, takeOwn, type Usage } from '../source.ts';
import { planSystemTable } from '../system-table.ts';
import { type JoinGroup, joinAll } from './join-group.ts';
import { type EqualPair, joined } from './join-plan.ts';

/** Plans FROM, consuming the conditions of the pool that it can apply. */
export function planFrom(
  reference: TableReference | undefined,
  pool: Pool,
  usage: Usage,
  env: PlanEnvironment,
): Source {
  if (reference === undefined)
    return { plan: new TableDual(1), scope: [], wildcard: [], locks: [] };
  const alone = reference.kind !== 'join' && usage.alone !== false;
  return joinAll(planGroup(reference, pool, { ...usage, alone }, env), env);
}

/** Flattens inner joins into a group, so that they can be reordered. */
function planGroup(
  from: TableReference,
  pool: Pool,
  usage: Usage,
  env: PlanEnvironment,
): JoinGroup {
  const single = (source: Source): JoinGroup => ({ members: [source], conditions: [] });
  if (from.kind === 'table') return single(planTable(from, pool, usage, env));
  if (from.kind === 'derived') return single(planDerived(from, pool, usage, env));
  const join = simplifyOuterJoin(from, pool);
  const { type, using, natural, straight } = join;
  if (type === 'inner') for (const condition of conjuncts(join.on)) pool.add(condition);
  const staysInPlace = type !== 'inner' || using.length > 0 || natural || straight;
  if (staysInPlace) return single(planJoin(join, pool, usage, env));
  const left = planGroup(join.left, pool, usage, env);
  const right = planGroup(join.right, pool, usage, env);
  const scopeOf = ({ members }: JoinGroup): Scope => members.flatMap(({ scope }) => scope);
  const scope = joinedScope(join, scopeOf(left), scopeOf(right), env);
  const own = takeOwn(pool, scope).map((condition) => qualified(condition, scope));
  return {
    members: [...left.members, ...right.members],
    conditions: [...left.conditions, ...right.conditions, ...own],
  };
}

/**
 * The columns of both sides. ON may reference only these, even if it is evaluated later. Throws
 * 1054, 1066 for a duplicate table name, and 1105 for an IN, ANY or ALL subquery in ON.
 */
function joinedScope({ on }: JoinClause, left: Scope, right: Scope, env: PlanEnvironment): Scope {
  // Columns that a derived table reads but does not output belong to no table.
  const given = left.filter(({ name }) => name !== '');
  const names = new Set(given.map(({ database, table }) => `${database}.${table}`));
  const twice = right.find(({ database, table }) => names.has(`${database}.${table}`));
  if (twice !== undefined)
    throw new SqlError(ER.NONUNIQ_TABLE, `Not unique table/alias: '${twice.table}'`);
  if (contains(on, 'in-subquery', 'quantified')) throw subqueryInOn();
  const resolver = new ScopeResolver(env, [...left, ...right]);
  inClause('on clause', () => {
    for (const name of columnsIn(on, (node) => !isQuery(node))) {
      if (resolver.label(name) === undefined) throw unknownColumn(name);
    }
  });
  return resolver.scope;
}

function planTable(source: TableSource, pool: Pool, usage: Usage, env: PlanEnvironment): Source {
  const { schema, name } = source.table;
  const cte = schema === undefined ? env.tables.get(name.toLowerCase()) : undefined;
  if (cte !== undefined) {
    const { alias = name } = source;
    const object = alias === name ? name : `${name} AS ${alias}`;
    const planned = cte(object, (table) => pushConditionsInto({ ...table, alias }, pool, usage));
    return eliminateProjection(named(planned, alias));
  }
  const database = databaseOf(env, source.table);
  const system = env.systemTableOf(database, name);
  if (system !== undefined) {
    return named(planSystemTable(system), source.alias ?? name, database.toLowerCase(), []);
  }
  const table = env.schema.table(database, name);
  const wanted = wantedColumns(table, usage);
  const alias = (source.alias ?? name).toLowerCase();
  const scope = tableScope(table, alias, env).filter((_, offset) => wanted.includes(offset));
  env.texts?.addTable(table.columns.length, scope);
  const wildcard = [...scope.keys()].filter((at) => !scope[at]?.hidden);
  const locksBy = (handle: number[]) => (usage.handles ? [{ table, alias, handle }] : []);
  const own = takeOwn(pool, scope);
  if (own.some(comparesNull)) {
    return { plan: new TableDual(0, typesAt(table, wanted)), scope, wildcard, locks: locksBy([]) };
  }
  const conditions = own.filter(
    (condition) => isPure(condition) && !isAlwaysTrue(condition, scope),
  );
  const request = { table, alias, scope, wanted, conditions, locks: usage.handles };
  const leaf = new TableLeaf(request, { ...env, hints: withIndexHints(source, table, env.hints) });
  const locks = locksBy(table.handle.map((offset) => wanted.indexOf(offset)));
  const read = { plan: leaf.reader(), scope, wildcard, locks };
  const rest = own.filter((condition) => !isPure(condition));
  return rest.length === 0 ? { ...read, leaf } : filtered(read, rest, env);
}

/** A comparison with NULL is never true. */
function comparesNull(condition: Expression): boolean {
  if (condition.kind !== 'binary' || !(condition.operator in MIRRORED)) return false;
  const isNull = (side: Expression): boolean => side.kind === 'literal' && side.type === 'null';
  return isNull(condition.left) || isNull(condition.right);
}

/** `column IS NOT NULL` of a column that is NOT NULL. */
function isAlwaysTrue(condition: Expression, scope: Scope): boolean {
  if (condition.kind !== 'is' || condition.truth !== 'NULL' || !condition.negated) return false;
  return columnOf(scope, condition.operand)?.notNull === true;
}

/** Treats USE INDEX after a table like the hint of that name. Throws 1176. */
function withIndexHints(source: TableSource, table: TableInfo, hints: Hints): Hints {
  const known = (name: string): string => {
    if (name.toLowerCase() === 'primary' || indexNamed(table, name)) return name.toLowerCase();
    throw new SqlError(
      ER.KEY_DOES_NOT_EXITS,
      `Key '${name}' doesn't exist in table '${source.table.name}'`,
    );
  };
  const choices = source.indexHints.map(({ action, indexes }) => ({
    action: action === 'IGNORE' ? ('ignore' as const) : ('use' as const),
    table: (source.alias ?? source.table.name).toLowerCase(),
    indexes: indexes.map(known),
  }));
  return { ...hints, indexes: [...hints.indexes, ...choices] };
}

function wantedColumns(table: TableInfo, { all, names, handles }: Usage): number[] {
  const wanted = table.columns
    .filter(
      ({ lowerName, hidden, offset }) =>
        (all && !hidden) || names.has(lowerName) || (handles && table.handle.includes(offset)),
    )
    .map(({ offset }) => offset);
  // At least one column must be read to carry the row count.
  return wanted.length > 0 ? wanted : [table.handle[0] as number];
}

function planDerived(source: DerivedTable, pool: Pool, usage: Usage, env: PlanEnvironment): Source {
  const wanted: WantedColumns = (name, at) =>
    usage.all || usage.names.has((source.columns[at] ?? name).toLowerCase());
  const query = pushConditionsInto(source, pool, usage);
  const planned = renamed(env.planQuery(query, env, wanted), source.columns);
  return eliminateProjection(named(planned, source.alias, '', planned.keys));
}

/**
 * Eliminates a derived table's projection if it only selects columns; the names then resolve to the
 * columns below it. Source: TiDB `rule_eliminate_projection.go`.
 */
function eliminateProjection(source: Source): Source {
  const picked = source.plan instanceof Projection ? source.plan.picks : undefined;
  if (picked === undefined) return source;
  const { from, columns } = picked;
  const scope = from.types.map((type, column): ScopeColumn => {
    const written = columns.indexOf(column);
    const known = source.scope[written];
    if (known !== undefined) return { ...known, type, written };
    const nameless = { database: '', table: '', name: '', label: '', distinct: 1 };
    return { ...nameless, type, hidden: true, shadowed: true };
  });
  const wildcard = source.wildcard.map((at) => columns[at] as number);
  return { ...source, plan: from, scope, wildcard };
}

/** Renames the columns by an explicit column list, if there is one. Throws 1353. */
export function renamed(planned: PlannedQuery, names: readonly string[]): PlannedQuery {
  if (names.length === 0) return planned;
  if (names.length === planned.names.length) return { ...planned, names };
  throw new SqlError(
    ER.VIEW_WRONG_LIST,
    'In definition of view, derived table or common table expression, SELECT list and column names list have different column counts',
  );
}

/** A query's rows under an alias. Throws 1060. */
function named(
  { plan, names, columns }: PlannedQuery,
  alias: string,
  database = '',
  keys?: ScopeColumn['keys'],
): Source {
  checkDistinct(names);
  const table = alias.toLowerCase();
  const hidden = table.startsWith(HIDDEN);
  const scope = names.map((name, i): ScopeColumn => {
    const type = plan.types[i] as ScopeColumn['type'];
    const { label, distinct, notNull = false } = columns[i] as (typeof columns)[number];
    const qualifier = { database, table, name: name.toLowerCase(), shown: name };
    return { ...qualifier, type, keys, hidden, label, distinct, notNull };
  });
  return { plan, scope, wildcard: hidden ? [] : [...scope.keys()], locks: [] };
}

/** Plans a join that cannot be reordered: outer, USING, NATURAL or STRAIGHT_JOIN. */
function planJoin(join: JoinClause, pool: Pool, usage: Usage, env: PlanEnvironment): Source {
  const { type } = join;
  // ON conditions that involve only the NULL-extended side are pushed down to it.
  const own: Pool = new Set(conjuncts(join.on));
  const left = planFrom(join.left, type === 'right' ? own : pool, usage, env);
  const right = planFrom(join.right, type === 'left' ? own : pool, usage, env);
  const both = joinedScope(join, left.scope, right.scope, env);
  const names = sharedNames(join, left.scope, right.scope);
  const equal = names.map((name) => usingPair(name, left.scope, right.scope));
  const isShared = (at: number) => names.some((name) => name.toLowerCase() === both[at]?.name);
  // A USING column appears once; its second copy needs a table qualifier.
  const shift = left.scope.length;
  const scope = both.map((column, at) => {
    const isSecond = type === 'right' ? at < shift : at >= shift;
    return isSecond && isShared(at) ? { ...column, shadowed: true } : column;
  });
  const taken = type === 'inner' ? takeOwn(pool, scope) : [...own];
  // Below the join that column is ambiguous, so qualify the conditions.
  const conditions = names.length === 0 ? taken : taken.map((each) => qualified(each, scope));
  // `*` has the columns of USING first, then the rest of either side.
  const sides = [left.wildcard, right.wildcard.map((at) => at + shift)];
  if (type === 'right' && (join.natural || names.length > 0)) sides.reverse();
  const [first = []] = sides;
  const wildcard = [...first.filter(isShared), ...sides.flat().filter((at) => !isShared(at))];
  return { ...joined({ type, left, right, conditions, equal }, env), scope, wildcard };
}

/** The equality for one column of USING or NATURAL. Throws 1052, 1054. */
function usingPair(name: string, ...sides: [Scope, Scope]): EqualPair {
  const [left, right] = sides.map((scope) => {
    const at = findColumn(scope, columnNode(name), 'from clause') ?? -1;
    return scope[at] && columnAt(at, scope[at].type, scope[at].label);
  });
  if (left !== undefined && right !== undefined) return { left, right };
  throw new SqlError(ER.BAD_FIELD_ERROR, `Unknown column '${name}' in 'from clause'`);
}

function sharedNames(join: JoinClause, left: Scope, right: Scope): readonly string[] {
  if (!join.natural) return join.using;
  const bare = (scope: Scope) => scope.filter(({ hidden, shadowed }) => !hidden && !shadowed);
  const names = new Set(bare(left).map(({ name }) => name));
  return bare(right)
    .map(({ name }) => name)
    .filter((name) => names.has(name));
}

function tableScope(table: TableInfo, alias: string, { statistics }: PlanEnvironment): Scope {
  const database = table.database.toLowerCase();
  const keys = keysOf(table);
  const estimate = new TableEstimate(table, statistics.get(table.id));
  return table.columns.map((info) => ({
    database,
    table: alias,
    name: info.lowerName,
    shown: info.name,
    type: info.type,
    info,
    hidden: info.hidden,
    keys,
    label: `${database}.${table.name.toLowerCase()}.${info.lowerName}`,
    distinct: estimate.distinct(info.offset),
    notNull: !info.nullable,
  }));
}

/** The column names of each unique, non-nullable key. */
function keysOf({ clustered, handle, indexes, columns }: TableInfo): string[][] {
  const unique = indexes.filter((index) => index.unique).map((index) => index.columns);
  return [...(clustered ? [handle] : []), ...unique]
    .map((offsets) => offsets.map((offset) => columns[offset] as ColumnInfo))
    .filter((key) => key.every(({ nullable }) => !nullable))
    .map((key) => key.map(({ lowerName }) => lowerName));
}

/**
 * Moves the conditions that involve only a derived table from the pool into its query. Source: TiDB
 * `LogicalProjection.PredicatePushDown`.
 */
function pushConditionsInto(
  derived: Omit<DerivedTable, 'kind'>,
  pool: Pool,
  { alone }: Usage,
): QueryExpression {
  const { query, alias, columns } = derived;
  if (query.kind !== 'select' || query.from === undefined || !isPlain(query)) return query;
  // A variable assignment may count rows, so it must see all of them.
  if (contains(query.items, 'variable-assignment')) return query;
  const resolve = ({ schema, table, name }: ColumnReference): Expression | undefined => {
    const own = table === undefined ? alone : table.toLowerCase() === alias.toLowerCase();
    return own && schema === undefined ? itemOf(name, query, columns) : undefined;
  };
  const taken = [...pool].filter((condition) => {
    const names = columnsIn(condition);
    return names.length > 0 && isPure(condition) && names.every(resolve);
  });
  if (taken.length === 0) return query;
  for (const condition of taken) pool.delete(condition);
  const inner = rebuilt(taken, (node) => (node.kind === 'column' ? resolve(node) : undefined));
  return { ...query, where: allOf([...conjuncts(query.where), ...inner]) };
}

/** The underlying column of the select item with this name, if it is a plain column. */
function itemOf(name: string, { items }: Select, list: readonly string[]): Expression | undefined {
  if (contains(items, 'wildcard')) {
    return items.length === 1 && list.length === 0 ? columnNode(name) : undefined;
  }
  const found = items.filter((item, i) => {
    if (item.kind !== 'expression') return false;
    const { alias, expression } = item;
    const own = alias ?? (expression.kind === 'column' ? expression.name : item.text);
    return (list[i] ?? own).toLowerCase() === name.toLowerCase();
  });
  const [only] = found;
  if (found.length !== 1 || only?.kind !== 'expression') return undefined;
  return only.expression.kind === 'column' ? only.expression : undefined;
}
