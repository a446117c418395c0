/** The parts from which queries are built. Any query can be the input of another. */
import type { Choices } from '../../shared/choices.ts';
import type { QueryRelation, RelationColumn, Tables, ValueKind } from './tables.ts';

export interface Generator {
  readonly choices: Choices;
  readonly tables: Tables;
  /** Whether the target has all of TiDB's SQL, and not only the simulated part. */
  readonly hasFullSql: boolean;
  /** The oldest simulated version has none. */
  readonly lacksSavepoints?: boolean;
  /** Whether statements must be cheap, with few and short rows. */
  readonly isSmall: boolean;
  /** See `SearchProfile`. */
  readonly isBasic: boolean;
}

/** The weight of a choice that a basic search leaves out. */
export function unlessBasic({ isBasic }: Generator, weight: number): number {
  return isBasic ? 0 : weight;
}

/** Whether to make a choice that a basic search leaves out. */
export function chanceUnlessBasic({ isBasic, choices }: Generator, oneIn: number): boolean {
  return !isBasic && choices.oneIn(oneIn);
}

/** A query with one right result. One of its columns is the unique `id`. */
export interface MemoryQuery {
  readonly sql: string;
  readonly columns: readonly RelationColumn[];
  readonly isOrdered?: boolean;
}

/** Builds a query on an input, which it gives the alias `t`. */
export type QueryBuilder = (generator: Generator, input: QueryRelation) => MemoryQuery;

export interface SqlTerm {
  readonly sql: string;
  readonly kind: ValueKind;
}

export function termsOf({ columns }: QueryRelation, alias = 't'): SqlTerm[] {
  return columns.map(({ name, kind }) => ({ sql: `${alias}.${name}`, kind }));
}

/** A column of one of the kinds; if the input has none, an expression of its id. */
export function termOf(
  choices: Choices,
  input: QueryRelation,
  ...kinds: readonly ValueKind[]
): SqlTerm {
  const fitting = termsOf(input).filter(({ kind }) => kinds.length === 0 || kinds.includes(kind));
  if (fitting.length > 0) return choices.pick(fitting);
  if (kinds.includes('string')) return { sql: 'MD5(t.id)', kind: 'string' };
  return kinds.includes('integer')
    ? { sql: 't.id', kind: 'integer' }
    : { sql: 't.id % 97', kind: 'small' };
}

/** Columns that are passed on. Wide rows make an operator, and not its reader, hold the memory. */
export function payload(choices: Choices, input: QueryRelation, alias = 't'): SqlTerm[] {
  const terms = termsOf(input, alias);
  const wide =
    input.hasWideRows || choices.oneIn(2) ? terms.filter(({ kind }) => kind === 'wide') : [];
  return [...new Set([...choices.some(terms, 1, 3), ...wide])];
}

/** Keys to group, partition or sort by. An expression keeps an operator out of the stores. */
export function keysOf(choices: Choices, input: QueryRelation): SqlTerm[] {
  const keys = choices.some(termsOf(input), 1, 2);
  if (!choices.oneIn(3)) return keys;
  const { sql } = termOf(choices, input, 'string', 'wide');
  return [
    { sql: `CONCAT(${sql}, t.id % ${choices.pick([2, 1000])})`, kind: 'wide' },
    ...keys.slice(1),
  ];
}

export function listOf(terms: readonly SqlTerm[]): string {
  return terms.map(({ sql }) => sql).join(', ');
}

/** An order without ties. */
export function totalOrder(choices: Choices, input: QueryRelation): string {
  const keys = keysOf(choices, input).map(({ sql }) => (choices.oneIn(3) ? `${sql} DESC` : sql));
  return `ORDER BY ${[...keys, 't.id'].join(', ')}`;
}

interface Select {
  readonly hint?: string;
  /** Absent: that of the input. */
  readonly id?: string;
  readonly terms: readonly SqlTerm[];
  /** The text after FROM. */
  readonly from: string;
}

export function select({ hint, id = 't.id', terms, from }: Select): MemoryQuery {
  const items = [...terms.map(({ sql }, at) => `${sql} AS c${at}`), `${id} AS id`];
  return {
    sql: `SELECT ${hint ? `/*+ ${hint} */ ` : ''}${items.join(', ')} FROM ${from}`,
    columns: terms.map(({ kind }, at) => ({ name: `c${at}`, kind })),
  };
}

export function derived({ sql, columns }: MemoryQuery): QueryRelation {
  return { sql: `(${sql})`, columns };
}
