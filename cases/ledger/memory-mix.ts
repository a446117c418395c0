import { ONE_ROW } from '../../checker/statements/deviation.ts';
import type { PossibleResponses } from '../../checker/statements/record.ts';

/** An item of a FROM clause that yields rows of the ledger, under an alias if one is given. */
export type RowSource = (alias?: string) => string;

export const WHOLE_TABLE: RowSource = (alias) =>
  alias === undefined ? 'ledger_accounts' : `ledger_accounts ${alias}`;

/**
 * The first rows in key order.
 *
 * @param byRowId for a nonclustered table, which would otherwise be read in full. It takes the
 *   highest ids, where transfers insert: rows that never change could not show a wrong snapshot.
 */
export function firstRows(count: number, byRowId = false): RowSource {
  const key = byRowId ? '_tidb_rowid DESC' : 'account_id, posting_group_id';
  const query =
    'SELECT account_id, posting_group_id, causality_id, amount, balance ' +
    `FROM ledger_accounts ORDER BY ${key} LIMIT ${count}`;
  return (alias = 'first_rows') => `(${query}) ${alias}`;
}

/**
 * Queries of the readers and the quota probe. Each makes one kind of operator hold many rows, so
 * that each kind of spill is exercised. All but `sort` return one row.
 *
 * | kind | held in memory | can spill |
 * |---|---|---|
 * | `sort` | the rows, sorted | the rows |
 * | `join` | the rows of the build side, and a hash table | the rows |
 * | `aggregate` | the groups | the groups |
 * | `distinct` | the distinct values within a group | nothing |
 * | `merge-join` | the rows of one key, such as the first row of every account | the rows |
 */
export const READ_QUERIES = {
  sort: (rows: RowSource) =>
    `SELECT balance, posting_group_id, account_id FROM ${rows()} ` +
    'ORDER BY balance, posting_group_id, account_id',
  join: (rows: RowSource) =>
    'SELECT /*+ HASH_JOIN(a, b) */ COUNT(*), SUM(a.balance - b.balance), SUM(b.causality_id) ' +
    `FROM ${rows('a')} JOIN ${rows('b')} ON a.posting_group_id = b.posting_group_id`,
  aggregate: (rows: RowSource) =>
    'SELECT COUNT(*), SUM(g.rows_of), SUM(g.total), SUM(g.id) FROM ' +
    '(SELECT /*+ HASH_AGG() */ posting_group_id, COUNT(*) rows_of, SUM(amount) total, ' +
    `MAX(posting_group_id) id FROM ${rows()} GROUP BY posting_group_id) g`,
  distinct: (rows: RowSource) =>
    `SELECT COUNT(DISTINCT posting_group_id), COUNT(DISTINCT balance) FROM ${rows()}`,
  'merge-join': (rows: RowSource) =>
    'SELECT /*+ MERGE_JOIN(a, b) */ COUNT(*), SUM(b.balance), SUM(b.posting_group_id), MAX(b.account_id) ' +
    `FROM (SELECT 0 id UNION ALL SELECT 1) a LEFT JOIN ${rows('b')} ON a.id = b.causality_id`,
} as const;

export type ReadKind = keyof typeof READ_QUERIES;

/** `write` is an INSERT that is rolled back, and so fills only the transaction's write buffer. */
export type MixKind = ReadKind | 'write';

const MIX_KINDS = [...Object.keys(READ_QUERIES), 'write'] as MixKind[];

export const WRITTEN_ROWS = 200;

/** Its accounts are not those of the ledger. */
export function largeInsert(hint = ''): string {
  const rows = Array.from({ length: WRITTEN_ROWS }, (_, i) => `(${i}, 0, 'unused${i}', 0, 0)`);
  const columns = 'posting_group_id, amount, account_id, causality_id, balance';
  return `INSERT ${hint}INTO ledger_accounts (${columns}) VALUES ${rows.join(', ')}`;
}

export function responsesOf(kind: ReadKind): PossibleResponses {
  return { rows: kind === 'sort' ? { least: 1, most: Number.POSITIVE_INFINITY } : ONE_ROW };
}

/** Relative weight of each kind of query; at least one is positive. */
export type MemoryMix = Readonly<Partial<Record<MixKind, number>>>;

const WEIGHT_MAX = 1000;
const PART = /^([a-z-]+)=(\d{1,4})$/;

/** Parses `sort=2,join=1`; omitted kinds get weight 0. Returns undefined for invalid input. */
export function parseMemoryMix(text: string): MemoryMix | undefined {
  const mix: Partial<Record<MixKind, number>> = { sort: 0, join: 0, aggregate: 0, distinct: 0 };
  const named = new Set<string>();
  for (const part of text.split(',')) {
    const [, name, digits] = PART.exec(part.trim()) ?? [];
    const kind = MIX_KINDS.find((known) => known === name);
    const weight = Number(digits);
    if (kind === undefined || named.has(kind) || weight > WEIGHT_MAX) return undefined;
    named.add(kind);
    mix[kind] = weight;
  }
  return totalOf(mix) > 0 ? mix : undefined;
}

/** The kinds with a positive weight. */
export function kindsOf(mix: MemoryMix): MixKind[] {
  return MIX_KINDS.filter((kind) => mix[kind]);
}

export function formatMemoryMix(mix: MemoryMix): string {
  return kindsOf(mix)
    .map((kind) => `${kind}=${mix[kind]}`)
    .join(',');
}

export function sampleKind(mix: MemoryMix, nextInt: (bound: number) => number): MixKind {
  let left = nextInt(totalOf(mix));
  for (const kind of MIX_KINDS) {
    left -= mix[kind] ?? 0;
    if (left < 0) return kind;
  }
  throw new RangeError('all weights of the memory mix are 0');
}

function totalOf(mix: MemoryMix): number {
  return MIX_KINDS.reduce((sum, kind) => sum + (mix[kind] ?? 0), 0);
}
