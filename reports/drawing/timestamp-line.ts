/** Lays out the transactions of a violation on real servers along their timestamps. */
import type { Evidence } from '../../rules/evidence.ts';
import type { ServerEvidence, ServerTransaction } from '../../rules/server-evidence.ts';

/** Timestamps are evenly spaced, because one tick can matter as much as a minute. */
export interface TimestampLine {
  /** Ascending. Every position is an index of these. */
  readonly ticks: readonly string[];
  readonly read: number | undefined;
  /** In order of commit; the one that violated the rule is last. */
  readonly spans: readonly TransactionSpan[];
}

export interface TransactionSpan {
  readonly name: string;
  /** Its part in the violation, and what is known of its end. */
  readonly words: string;
  readonly start: number | undefined;
  readonly commit: number | undefined;
  /** The results that it wrote. One without a known writer is shown with the last transaction. */
  readonly results: readonly ('expected' | 'observed')[];
}

/** The impossible response of one statement has nothing to do with the order of timestamps. */
export function hasTimestampLine({ servers, transactions }: Evidence): boolean {
  return servers !== undefined && transactions !== undefined;
}

export function timestampLine(
  servers: ServerEvidence,
  roles: Evidence['transactions'] = [],
): TimestampLine {
  const { transactions, read, reread } = servers;
  const readTs = read?.ts ?? reread?.ts;
  const commits = transactions.map((one) => one.commitTs ?? storedCommitOf(one, servers));
  const ticks = [...new Set([readTs, ...commits, ...transactions.map(({ startTs }) => startTs)])]
    .filter((ts) => ts !== undefined)
    .sort((a, b) => Number(BigInt(a) - BigInt(b)));
  const place = (ts: string | undefined): number | undefined =>
    ts === undefined ? undefined : ticks.indexOf(ts);
  const spans = transactions.map((one, at): TransactionSpan => {
    const { name, styles = [] } = one;
    const role = roles.find((other) => other.name === name)?.role;
    const results = (['expected', 'observed'] as const).filter(
      (result) => name === (read?.[`${result}Writer`] ?? transactions[0]?.name),
    );
    const end = endOf(one, commits[at], at === 0);
    const words = [role, end, styles.join(', ')].filter(Boolean).join(' · ');
    return { name, words, start: place(one.startTs), commit: place(commits[at]), results };
  });
  const rank = ({ start = -1, commit = start }: TransactionSpan): number => commit;
  const others = spans.slice(1).sort((a, b) => rank(a) - rank(b));
  return { ticks, read: place(readTs), spans: [...others, ...spans.slice(0, 1)] };
}

function storedCommitOf(
  { startTs }: ServerTransaction,
  { keys }: ServerEvidence,
): string | undefined {
  return keys
    .flatMap(({ records }) => records)
    .find((one) => one.startTs === startTs && one.commitTs && !one.kind.startsWith('Rollback'))
    ?.commitTs;
}

function endOf(
  { outcome, startTs, commitTs, maxCommitTs }: ServerTransaction,
  drawnTs: string | undefined,
  mayOnlyRead: boolean,
): string {
  if (outcome === 'fail') return 'failed';
  if (startTs === undefined) return 'timestamps unknown';
  if (drawnTs !== commitTs) return 'commit_ts from the stores';
  if (maxCommitTs && !commitTs) return `committed at ${maxCommitTs} or before`;
  if (outcome === 'info') return 'outcome unknown';
  return commitTs === undefined && !mayOnlyRead ? 'commit_ts unknown' : '';
}
