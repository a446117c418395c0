/** The steps of which operations and scripts consist. They are data, so they can be repeated. */
import type { Rewrite, Select } from './model/select.ts';
import type { Write } from './model/write.ts';

/** Another way to run a query. */
export type Variant =
  | { readonly check: 'plans'; readonly rewrite: Rewrite }
  | { readonly check: 'partitions'; readonly rewrite: Rewrite; readonly usesLibrary: boolean }
  | QuotaVariant;

export interface QuotaVariant {
  readonly check: 'quota';
  /** The quota, as a percentage of the memory that the query uses without one. */
  readonly percent: number;
  readonly concurrency: number;
}

export interface QueryStep {
  readonly kind: 'query';
  readonly select: Select;
  /** False if it calls functions that the model does not know. */
  readonly isModelled: boolean;
  readonly variants: readonly Variant[];
}

export type Control = 'begin' | 'commit' | 'rollback' | 'savepoint' | 'rollback-to';

export type Step =
  | QueryStep
  | { readonly kind: 'write'; readonly write: Write }
  /** Reads whole tables. */
  | { readonly kind: 'read'; readonly tables: readonly string[] }
  | { readonly kind: Control };

/** One operation of the history. It commits at most once, unless it creates the tables. */
export interface Operation {
  readonly f: 'create' | 'alter' | 'write' | 'txn' | 'query' | 'library' | 'read';
  readonly steps: readonly Step[];
}
