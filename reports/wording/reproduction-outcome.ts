import { count } from '../../base/counted.ts';
import { span } from '../../base/virtual-time.ts';
import type { VerdictKind } from '../../checker/checker.ts';
import type { IssueLine, LineRun, Reproduction } from '../model/reproduction.ts';
import type { RunSummary } from '../model/run-summary.ts';
import { alignByKind } from './align-by-kind.ts';
import { isRecoveredPanic, RECOVERED_PANIC } from './recovered-panic.ts';
import { bytes } from './wording.ts';

/** Wording and tables that the terminal output and the page of a reproduction share. */

export const ISSUE_SUMMARY =
  'TiDB issue 32624 reports a six-hour ledger run on a nightly build of v5.5.0, in which the query ' +
  'that verifies the balances exceeded tidb_mem_quota_query. Both versions stop such a query with ' +
  'a Go panic, recover it, and keep the connection. They differ in what they throw. The old one ' +
  'throws a bare string, "Out Of Memory Quota!", so the client receives the unknown error 1105, as ' +
  'for a bug in TiDB. That counts as a session panic. From v6.5.4 and v7.1 the client is told that ' +
  'its query has been cancelled, and from v7.6 that error has the code 8175. The query still fails.';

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
    .filter(({ lines }) => lines.some(isCancellation))
    .map(({ title }) => `${title}: ${RECOVERED_PANIC}`);
}

/**
 * The logs of the worst statements side by side. All lines of a row are of the same kind, and each
 * log keeps its order. A later run that logged nothing about memory has no column.
 */
export function logTable(
  { issueLog, columns: all }: Reproduction,
  formatIssueLine: (line: IssueLine) => string,
): { readonly head: string[]; readonly rows: string[][] } {
  const columns = all.filter(({ lines }, i) => i === 0 || lines.length > 0);
  const logs = [
    issueLog.map((line) => ({ kind: line.kind, text: formatIssueLine(line) })),
    ...columns.map(({ lines }) => lines.map((line) => ({ kind: line.kind, text: cellOf(line) }))),
  ];
  // Slow coprocessor responses are logged at arbitrary points, and say nothing about the breach.
  const rows = alignByKind(logs.map((log) => log.filter(({ kind }) => kind !== 'cop-process')));
  return {
    head: ['log in the issue', ...columns.map(({ title }) => title)],
    rows: rows.map((row) => row.map((line) => line?.text ?? '')),
  };
}

function cellOf(line: LineRun): string {
  if (!isCancellation(line)) return formatLineRun(line);
  return `${formatLineRun({ ...line, detail: 'error 8175' })} (a cancellation: see below)`;
}

function isCancellation({ kind, first }: LineRun): boolean {
  return kind === 'panic' && isRecoveredPanic(first);
}
