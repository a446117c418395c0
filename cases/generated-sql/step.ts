/** The steps of which operations and scripts consist. They are data, so they can be repeated. */
import type { ModelSelect, Rewrite } from './model/select.ts';
import type { Write } from './model/write.ts';
import type { Probe } from './probe.ts';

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
  /** Asks for operators that can spill; may be empty. */
  readonly hint: string;
}

export interface QueryStep {
  readonly kind: 'query';
  readonly select: ModelSelect;
  /** False if it is compared only with its variants. */
  readonly isModelled: boolean;
  /** Its cost is bounded, but too high for the model. */
  readonly isLarge?: boolean;
  readonly variants: readonly Variant[];
  readonly probe?: Probe;
  /** The hints with which it is compared with the model. */
  readonly path?: Rewrite;
  /** Whether the row count of its EXPLAIN ANALYZE is compared too. */
  readonly isAnalyzed?: boolean;
}

/** Reads whole tables. */
export interface ReadStep {
  readonly kind: 'read';
  readonly tables: readonly string[];
  /** Selects the index that is read with each table. */
  readonly turn: number;
}

export interface WriteStep {
  readonly kind: 'write';
  readonly write: Write;
  /** In a transaction on TiDB, a memory quota in bytes, which may cancel the write at any point. */
  readonly quota?: number;
  readonly probe?: Probe;
}

/** Splits a region of a table or of one of its indexes, on TiDB. */
export interface SplitStep {
  readonly kind: 'split';
  readonly table: string;
  readonly sql: string;
}

/** Assigns session variables, which change no result, and restores those of the last such step. */
interface SetStep {
  readonly kind: 'set';
  readonly settings: readonly string[];
}

export type Control = 'begin' | 'commit' | 'rollback' | 'savepoint' | 'rollback-to';

export type Step =
  | QueryStep
  | WriteStep
  | SplitStep
  | ReadStep
  | SetStep
  | { readonly kind: Control };

/** One operation of the history. It commits at most once, unless it creates the tables. */
export interface SqlOperation {
  readonly f: 'create' | 'alter' | 'write' | 'txn' | 'query' | 'library' | 'probe' | 'read';
  readonly steps: readonly Step[];
}
