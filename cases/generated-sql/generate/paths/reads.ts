/** One query for each way in which TiDB can read a table. */
import type { Choices } from '../../../shared/choices.ts';
import { constant, type ModelExpression } from '../../model/expression.ts';
import { columnsOf, type FromItem, type Relation, tableRelation } from '../../model/select.ts';
import { type Contents, type Index, type Table, VIRTUAL } from '../../model/tables.ts';
import { type ModelRow, whole } from '../../model/values.ts';
import type { QueryStep } from '../../step.ts';
import { type ComparisonSymbol, comparison, logical, RANGE_OPERATORS } from '../comparisons.ts';
import { hasCollatedHandle } from '../workarounds.ts';
import { UNIQUE_COLUMN } from './table.ts';

type Direction = 'ASC' | 'DESC';

interface AccessPath {
  /** Several are merged. */
  readonly indexes: readonly string[];
  readonly where: ModelExpression;
  /** Positions of the columns in whose order it returns the rows. */
  readonly key: readonly number[];
}

/** @param contents its rows supply the values that are looked for */
export function pathReads(choices: Choices, contents: Contents): QueryStep[] {
  const paths = accessPaths(choices, contents);
  const shuffled = choices.some(paths, paths.length, paths.length);
  return shuffled.map((path) => readBy(path, choices, contents.table));
}

function accessPaths(choices: Choices, { table, rows }: Contents): AccessPath[] {
  const columns = columnsOf(sourceOf(table, false));
  const anyRow = (): ModelRow => withVirtual(choices.pick(rows));
  const column = (at: number): ModelExpression => columns[at] as ModelExpression;
  const value = (at: number, row: ModelRow) => constant(column(at).kind, row[at] ?? null);
  const is = (at: number, operator: ComparisonSymbol, row = anyRow()): ModelExpression =>
    comparison(column(at), operator, value(at, row));
  const range = (at = 0): ModelExpression => is(at, choices.pick(RANGE_OPERATORS));
  const point = (key: readonly number[], row = anyRow()): ModelExpression =>
    key.map((at) => is(at, '=', row)).reduce((a, b) => logical(a, 'AND', b));
  const batch = (key: readonly number[]): ModelExpression => {
    const wanted = choices.list(3, 8, anyRow);
    const tuples = wanted.map((row) => tupleSql(key.map((at) => value(at, row))));
    const any = wanted.map((row) => point(key, row)).reduce((a, b) => logical(a, 'OR', b));
    return { ...any, sql: `${tupleSql(key.map(column))} IN (${tuples.join(', ')})` };
  };
  const virtual: Index = { name: VIRTUAL, kind: 'KEY', columns: [table.columns.length] };
  const indexes = table.indexes.concat(table.negatedColumn ? virtual : []);
  const single = indexes.flatMap(({ name, kind, columns: key }) => {
    const ranges = choices.oneIn(3) ? batch(key.slice(0, 1)) : range(key[0]);
    const filter = range(choices.between(0, columns.length - 1));
    const scan = choices.oneIn(3) ? logical(ranges, 'AND', filter) : ranges;
    const conditions = kind === 'KEY' ? [scan] : [scan, point(key), batch(key)];
    return conditions.map((where) => ({ indexes: [name], where, key }));
  });
  const handle = table.indexes[0]?.columns[0];
  const merged = [
    { indexes: ['k2', 'k4'], where: logical(point([2]), 'OR', point([4])) },
    { indexes: ['k2', 'k4'], where: logical(range(2), 'AND', range(4)) },
    { indexes: ['PRIMARY', 'k3'], where: logical(range(handle), 'OR', range(UNIQUE_COLUMN)) },
  ];
  return [...single, ...merged.map((path) => ({ ...path, key: [UNIQUE_COLUMN] }))];
}

function readBy(path: AccessPath, choices: Choices, table: Table): QueryStep {
  const { indexes, where, key } = path;
  const source = sourceOf(table, choices.oneIn(4));
  const { relation, alias, slot } = source;
  const columns = columnsOf(source);
  // An index that has all selected columns is read without the table.
  const isCovered = choices.oneIn(2);
  const positions = new Set([...key, ...(isCovered ? [] : columns.keys())]);
  const direction = choices.pick([undefined, ...safeDirections(path, source, isCovered)]);
  const orderBy = direction && key.map((_, at) => ({ at, descending: direction === 'DESC' }));
  const limit = { offset: choices.pick([0, 0, 1]), count: choices.between(1, 8) };
  const select = {
    items: [...positions].flatMap((at) => columns[at] ?? []),
    from: [source],
    where,
    orderBy,
    limit: orderBy && choices.oneIn(3) ? limit : undefined,
    forUpdate: choices.oneIn(3),
  };
  const hints =
    indexes.length > 1
      ? { hint: `/*+ USE_INDEX_MERGE(${alias}, ${indexes.join(', ')}) */` }
      : { sources: new Map([[slot, `${relation.sql} ${alias} FORCE INDEX (${indexes[0]})`]]) };
  const isAnalyzed = choices.oneIn(8);
  return { kind: 'query', select, isModelled: true, variants: [], path: hints, isAnalyzed };
}

/** Avoids the defects of ordered reads that `examples/tidb-ordered-reads.sql` shows. */
function safeDirections(path: AccessPath, { relation }: FromItem, isCovered: boolean): Direction[] {
  const { indexes, where, key } = path;
  const kinds = key.map((at) => relation.columns[at]?.kind);
  const filtersGlobalIndex = indexes[0] === 'k3' && relation.sql.includes('PARTITION');
  const isCollatedHandle = indexes.join() === 'PRIMARY' && hasCollatedHandle(relation);
  if (indexes[0] === VIRTUAL || isCollatedHandle) return [];
  if (isCovered && (filtersGlobalIndex || indexes.length > 1)) return [];
  const hasRanges = where.sql.includes(' IN ') || kinds.includes('enum');
  const isUnsignedHandle = kinds.join() === 'unsigned';
  return (isCovered && hasRanges) || isUnsignedHandle ? ['ASC'] : ['ASC', 'DESC'];
}

/** The table with its virtual column, or only its first partition if it has any. */
function sourceOf(table: Table, selectsPartition: boolean): FromItem {
  const { sql, columns, rows } = tableRelation(table);
  const modulus = (selectsPartition && table.partitions) || 1;
  const isSelected = ([id]: ModelRow): boolean => (id as bigint) % whole(modulus) === 0n;
  const relation: Relation = {
    sql: modulus > 1 ? `${sql} PARTITION (p0)` : sql,
    table,
    columns: columns.concat(table.negatedColumn ? { name: VIRTUAL, kind: 'int' } : []),
    rows: (outer) => rows(outer).filter(isSelected).map(withVirtual),
  };
  return { relation, alias: 'x0', slot: 0 };
}

function withVirtual(row: ModelRow): ModelRow {
  return [...row, -(row[UNIQUE_COLUMN] as bigint)];
}

function tupleSql(members: readonly ModelExpression[]): string {
  const list = members.map(({ sql }) => sql).join(', ');
  return members.length > 1 ? `(${list})` : list;
}
