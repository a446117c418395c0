/**
 * # Transaction styles
 *
 * Applications run the same transaction in many ways, and each way, or *style*, takes a different
 * code path in TiDB. A case writes its statements only once. With `--txn-styles`, each transaction
 * uses a random selection of the styles that do not change its meaning, so the case's checks apply
 * unchanged.
 *
 * - `styled-transaction.ts` sends the statements of such a transaction.
 * - `write-forms.ts` expresses the same write as different SQL statements.
 * - `undone-work.ts` adds writes that are undone before the commit, and so must have no effect.
 * - `../statements/prepared.ts`, `../statements/stale-read.ts` and `../reads/further-reads.ts` each
 *   implement one style.
 */
import type { Choices } from '../choices.ts';
import type { SqlRow } from '../workload-table.ts';

export const WRITE_FORMS = ['update', 'upsert', 'replace', 'delete-insert'] as const;
export const UNDONE_WORKS = ['savepoint', 'duplicate-key', 'lock-timeout', 'quota-cancel'] as const;

/** Values of `--txn-styles`. */
export const TXN_STYLES = [
  'prepared',
  'autocommit',
  'read-committed',
  'follower-read',
  'stale-read',
  ...WRITE_FORMS,
  ...UNDONE_WORKS,
  'further-reads',
] as const;

export type TxnStyle = (typeof TXN_STYLES)[number];
export type WriteForm = (typeof WRITE_FORMS)[number];
export type UndoneWork = (typeof UNDONE_WORKS)[number];

/** Recorded like a style: a read through an index that `schema_changes` has added. */
export const NEW_INDEX_READ = 'new-index-read';

/** What a transaction needs of its isolation, which decides the styles that it allows. */
export interface TxnTraits {
  readonly isReadOnly?: boolean;
  /** It is right even if each statement is a transaction of its own. */
  readonly allowsAutocommit?: boolean;
  /** It locks every row that it reads, and those rows exist. */
  readonly locksItsReads?: boolean;
  /** It also changes the rows that it locks, which then replace those of its snapshot. */
  readonly updatesLocked?: boolean | undefined;
  /** The primary keys that it is going to use, so that they can be read before it locks them. */
  rows?(): readonly SqlRow[];
}

export const SINGLE_READ: TxnTraits = { isReadOnly: true, allowsAutocommit: true };

/** One transaction in so many draws the style. Those that wait or cost much are rarer. */
const ONE_IN: Readonly<Partial<Record<TxnStyle, number>>> = {
  'stale-read': 8,
  savepoint: 6,
  'duplicate-key': 6,
  'lock-timeout': 24,
  'quota-cancel': 16,
};
const USUALLY_ONE_IN = 3;

export function drawStyles(choices: Choices, offered: readonly TxnStyle[]): Set<TxnStyle> {
  return new Set(offered.filter((style) => choices.oneIn(ONE_IN[style] ?? USUALLY_ONE_IN)));
}
