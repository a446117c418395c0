import type { Generator } from './query.ts';
import type { QueryRelation } from './tables.ts';

/** Session variables and their values. */
export type VariantSettings = Readonly<Record<string, string | number>>;

/** A query that takes one path through an operator, and an equivalent one that does not. */
export interface QueryPair {
  readonly sql: string;
  readonly referenceSql: string;
  readonly isOrdered?: boolean;
  readonly settings?: VariantSettings | undefined;
}

export interface VariantGenerator extends Generator {
  readonly table: QueryRelation;
  /** Returns each item of a constant list once before it repeats any. */
  rotate<T>(items: readonly T[]): T;
}

/** One implementation of an operator, in one form. Its keys and columns vary. */
export type OperatorVariant = (generator: VariantGenerator) => QueryPair;

/**
 * Adds the wide column `pad`, which TiDB computes. A spill succeeds under a low quota only if the
 * operator holds far more than its readers.
 */
export function padded(table: string): string {
  return `(SELECT *, REPEAT(CONCAT(id, 'pad'), 200) pad FROM ${table} p)`;
}
