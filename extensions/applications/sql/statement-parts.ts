/** The tables and values of a statement, by which a violation relates it to others. */

import { cached } from '../../../base/cached.ts';
import {
  conjuncts,
  type Expression,
  nodesIn,
  parse,
  type Statement as Tree,
} from '../../../cluster/tidb/index.ts';
import { parameterText } from '../../../cluster/wire/bound-values.ts';
import type { AppStatement } from './statement.ts';

export type Sql = Pick<AppStatement, 'sql' | 'params'>;

/** Names are in lower case. */
interface Parts {
  /** Those that it writes; of a query, those that it reads. */
  readonly tables: readonly string[];
  readonly values: readonly string[];
  /** By column, the only values that its rows can have: from `id = 3`, `IN` or `VALUES`. */
  readonly pinned: ReadonlyMap<string, readonly string[]>;
  /** The columns that an UPDATE sets. */
  readonly assigned: readonly string[];
  /** Whether it is an UPDATE that neither uses nor tests the values that it replaces. */
  readonly overwrites: boolean;
}

const known = new WeakMap<Sql, Parts>();

export function partsOf(statement: Sql): Parts {
  return cached(known, statement, () => {
    const tree = treeOf(statement.sql);
    const valuesIn = (part: unknown): string[] => constantsIn(part, statement);
    const assignments = tree?.kind === 'update' ? tree.assignments : [];
    const assigned = columnsIn(assignments.map(({ column }) => column));
    const used = columnsIn([assignments.map(({ value }) => value), Object(tree).where]);
    const tables = tablesOf(tree);
    const pins = tables.length === 1 ? pinsOf(tree).filter(([, all]) => all.every(isConstant)) : [];
    return {
      tables,
      values: valuesIn(tree),
      pinned: new Map(pins.map(([name, all]) => [name.toLowerCase(), valuesIn(all)])),
      assigned,
      overwrites: assigned.length > 0 && !assigned.some((name) => used.includes(name)),
    };
  });
}

/** False if their tables or their conditions show that they have no row in common. */
export function mayShareRows(a: Sql, b: Sql): boolean {
  const [one, other] = [partsOf(a), partsOf(b)];
  const excludes = ([column, values]: [string, readonly string[]]): boolean =>
    ![...one.assigned, ...other.assigned].includes(column) &&
    other.pinned.get(column)?.some((value) => values.includes(value)) === false;
  return one.tables.some((name) => other.tables.includes(name)) && ![...one.pinned].some(excludes);
}

/** MySQL's grammar includes TiDB's. */
function treeOf(sql: string): Tree | undefined {
  try {
    return parse(sql, 'mysql').statements[0];
  } catch {
    return undefined;
  }
}

function tablesOf(tree: Tree | undefined): string[] {
  if (tree?.kind === 'insert') return [tree.table.name.toLowerCase()];
  const source = tree?.kind === 'update' || tree?.kind === 'delete' ? tree.from : tree;
  return nodesIn(source).flatMap((node) =>
    node.kind === 'table' ? node.table.name.toLowerCase() : [],
  );
}

type Pin = [column: string, values: readonly Expression[]];

function pinsOf(tree: Tree | undefined): Pin[] {
  if (tree?.kind === 'insert' && tree.source.kind === 'values') {
    const { rows } = tree.source;
    return tree.columns.map((name, i) => [name, rows.flatMap((row) => row[i] ?? [])]);
  }
  return conjuncts(Object(tree).where).flatMap((test): Pin[] => {
    if (test.kind === 'binary' && test.operator === '=' && test.left.kind === 'column') {
      return [[test.left.name, [test.right]]];
    }
    if (test.kind !== 'in-list' || test.negated || test.operand.kind !== 'column') return [];
    return [[test.operand.name, test.list]];
  });
}

function isConstant({ kind }: Expression): boolean {
  return kind === 'literal' || kind === 'parameter';
}

function constantsIn(part: unknown, { params }: Sql): string[] {
  return nodesIn(part).flatMap((node) => {
    const value =
      node.kind === 'parameter' ? params[node.index] : node.kind === 'literal' ? node.value : null;
    if (value === null || value === undefined) return [];
    return typeof value === 'string' ? value : parameterText(value);
  });
}

function columnsIn(part: unknown): string[] {
  return nodesIn(part).flatMap((node) => (node.kind === 'column' ? node.name.toLowerCase() : []));
}
