import type { VerdictKind } from '../checker/checker.ts';
import type { IssueLine, LineRun, Reproduction } from './model/reproduction.ts';
import type { RunSummary } from './model/run-report.ts';
import { span } from './virtual-time.ts';
import { bytes, count } from './wording.ts';

/** Wording and tables that the terminal output and the page of a reproduction share. */

export const ISSUE_SUMMARY =
  'In TiDB issue 32624, the verification query of a six-hour ledger run exceeded ' +
  'tidb_mem_quota_query, and its session panicked with "Out Of Memory Quota!". A fixed version ' +
  'spills to disk, or cancels the query with error 8175.';

/** Whether the issue was reproduced, and why. */
export function outcomeOf({ reproduced, interrupted, differences }: Reproduction): {
  readonly verdict: VerdictKind;
  readonly words: string;
  readonly cause: string;
} {
  if (reproduced) {
    const cause = 'the session panics as in the issue, and only on the affected version';
    return { verdict: 'valid', words: 'reproduced', cause };
  }
  const cause = differences.join('; ');
  if (interrupted === true) return { verdict: 'unknown', words: 'interrupted', cause };
  return { verdict: 'invalid', words: 'not reproduced', cause };
}

/** The wall time and the memory that a run took. */
export function costOf({ simulatedSeconds, wallSeconds, peakMemoryBytes }: RunSummary): string {
  const time = `${span(simulatedSeconds * 1e6)} simulated in ${span(wallSeconds * 1e6)}`;
  return `${time}, with ${bytes(peakMemoryBytes)}`;
}

/** `destroy one token now × 14: 15 … 2 of 15 left`. */
export function formatLineRun({ words, detail, count: times }: Omit<IssueLine, 'found'>): string {
  const often = times > 1 ? ` × ${count(times)}` : '';
  return detail === '' ? `${words}${often}` : `${words}${often}: ${detail}`;
}

/** Explains a line "panic" in the log of a run that did not fail. */
export function logNotes({ columns }: Reproduction): string[] {
  return columns
    .filter(({ summary }) => summary?.verdict !== 'invalid')
    .filter(({ lines }) =>
      lines.some(({ kind, first }) => kind === 'panic' && first.includes('8175')),
    )
    .map(
      ({ title }) =>
        `${title}: its "panic" is how TiDB stops the workers of a cancelled query. The client ` +
        'gets error 8175, so this is a cancellation, not a session panic.',
    );
}

/**
 * The logs of the worst statements side by side. Each line of the issue's log is in the row of the
 * first run's matching line.
 */
export function logTable(
  { issueLog, columns }: Reproduction,
  formatIssueLine: (line: IssueLine) => string,
): { readonly head: string[]; readonly rows: string[][] } {
  const issue = aligned(issueLog, columns[0]?.lines ?? []);
  const sides = [
    issue.map(([line]) => (line === undefined ? '' : formatIssueLine(line))),
    issue.map(([, line]) => (line === undefined ? '' : formatLineRun(line))),
    ...columns.slice(1).map(({ lines }) => lines.map(formatLineRun)),
  ];
  const length = Math.max(...sides.map((side) => side.length));
  const rows = Array.from({ length }, (_, row) => sides.map((side) => side[row] ?? ''));
  return { head: ['log in the issue', ...columns.map(({ title }) => title)], rows };
}

type Pair = readonly [issue: IssueLine | undefined, own: LineRun | undefined];

/** Pairs lines of the same kind, in order. */
function aligned(issueLog: readonly IssueLine[], lines: readonly LineRun[]): Pair[] {
  const pairs: Pair[] = [];
  const rest = [...lines];
  for (const line of issueLog) {
    const at = rest.findIndex(({ kind }) => kind === line.kind);
    // A slow coprocessor response may be logged at any point, so it never skips other lines.
    if (at < 0 || (line.kind === 'cop-process' && at > 0)) pairs.push([line, undefined]);
    else
      pairs.push(
        ...rest.splice(0, at + 1).map((own, i): Pair => [i === at ? line : undefined, own]),
      );
  }
  return [...pairs, ...rest.map((own): Pair => [undefined, own])];
}
