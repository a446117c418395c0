/** The evidence of real servers as tables, which the page and `issue.md` both show. */
import { counted } from '../../base/counted.ts';
import { clockMs } from '../../base/virtual-time.ts';
import type {
  Reread,
  ServerEvidence,
  ServerTransaction,
  StoredKey,
} from '../../rules/server-evidence.ts';
import { withStyles } from './wording.ts';

export interface EvidenceTable {
  readonly title: string;
  /** Whether the title says how to read the violation, so that a page does not fold it. */
  readonly isConclusion?: boolean;
  readonly columns: readonly string[];
  /** If there are none, the title says all. */
  readonly rows: readonly (readonly string[])[];
}

const OUTCOMES = { ok: 'ok', fail: 'failed', info: 'unknown' };

export function evidenceTables(evidence: ServerEvidence): EvidenceTable[] {
  const { transactions, keys, reread, regionChanges, logs = [], gaps } = evidence;
  const regions = {
    title: 'Their regions, as PD showed them',
    columns: ['from', 'region', 'state'],
    rows: regionChanges.map(({ atUs, region, state }) => [clockMs(atUs), `${region}`, state]),
  };
  return [
    {
      title: 'Transactions',
      columns: ['name', 'node', 'outcome', 'start_ts', 'commit_ts', 'protocol'],
      rows: transactions.map(({ name, node, outcome, startTs, commitTs, protocol, styles }) =>
        [withStyles(name, styles), node, OUTCOMES[outcome], startTs, commitTs, protocol].map(
          (cell) => cell ?? '–',
        ),
      ),
    },
    ...(reread ? [rereadTable(reread)] : []),
    ...keys.map((key) => keyTable(key, transactions)),
    ...(regionChanges.length > 0 ? [regions] : []),
    {
      title: `${logs.length === 0 ? 'No saved log line has' : 'Log lines with'} these timestamps`,
      columns: ['node', 'line'],
      rows: logs,
    },
    ...gaps.map((gap) => ({
      title: `Not collected: ${gap}`,
      isConclusion: true,
      columns: [],
      rows: [],
    })),
  ];
}

/** A statement of a built-in case, on one line and without its comments. */
export function sqlLine(sql: string): string {
  return sql.replaceAll(/-- .*/g, '').replaceAll(/\s+/g, ' ').trim();
}

function rereadTable({ ts, queries }: Reread): EvidenceTable {
  const changed = queries.filter(([, first, second]) => first !== second);
  const conclusion =
    changed.length > 0
      ? 'other rows, so the first read did not return what is now stored at that timestamp'
      : 'the same rows, so these results come from the stored data, or repeat';
  return {
    title: `Read again at ${ts}: ${conclusion}`,
    isConclusion: true,
    columns: ['query', 'first result', 'second result'],
    rows: (changed.length > 0 ? changed : queries).map(([sql, ...both]) => [sqlLine(sql), ...both]),
  };
}

function keyTable(
  { name, region, records, omitted }: StoredKey,
  transactions: readonly ServerTransaction[],
): EvidenceTable {
  const all = counted(records.length + omitted, 'record');
  return {
    title: `${name} in region ${region}: ${omitted > 0 ? `${records.length} of ${all}` : all}`,
    columns: ['record', 'writer', 'start_ts', 'commit_ts'],
    rows: records.map(({ kind, startTs, commitTs = 'still locked', writer }) => [
      kind,
      writer ?? transactions.find((one) => one.startTs === startTs)?.name ?? 'not identified',
      startTs,
      commitTs,
    ]),
  };
}
