import type { ColumnResult, Reproduction } from '../model/reproduction.ts';
import type { RunSummary } from '../model/run-report.ts';
import { costOf, formatLineRun, logNotes, logTable, outcomeOf } from '../reproduction-outcome.ts';
import { bytes, count, describeVerifications, signed } from '../wording.ts';
import { framed } from './framed.ts';
import { joined, painted, type TextOptions } from './terminal.ts';
import { TERMINAL_COLUMNS, wrap, wrapCommand } from './wrap.ts';

/** Table rows for a run that has a result. */
const ROWS: Readonly<Record<string, (summary: RunSummary) => string>> = {
  cause: ({ cause }) => cause,
  verifications: ({ verifications }) => describeVerifications(verifications),
  'peak memory': ({ memory }) =>
    memory === undefined ? '' : `${bytes(memory.peakTracked)}, quota ${bytes(memory.quota)}`,
  actions: ({ memory }) =>
    Object.entries(memory?.actions ?? {})
      .map(([name, times]) => `${name} ${count(times)}`)
      .join(', '),
  cost: costOf,
};

const LABEL_WIDTH = 15;

/**
 * The runs side by side: their figures, then the log of the worst statement next to the log in the
 * issue. It ends by saying whether the issue was reproduced. Only a long path exceeds the width.
 */
export function renderReproduction(report: Reproduction, options: TextOptions): string {
  const { columns, quick } = report;
  const { verdict, words, cause } = outcomeOf(report);
  const deviations = quick?.map((text) => wrap(`- ${text}`));
  const parts = [
    figures(columns),
    logs(report),
    wrap(logNotes(report).join('\n')),
    ...columns.map(nextSteps),
    deviations && ['--quick differs from the full scenario:', ...deviations].join('\n'),
    painted(options, verdict, wrap(signed(verdict, `${words}: ${cause}`))),
  ];
  return `${joined(parts, '\n\n')}\n`;
}

function figures(columns: readonly ColumnResult[]): string {
  const rows = [['verdict', ...columns.map(({ summary, trouble }) => summary?.verdict ?? trouble)]];
  for (const [name, figure] of Object.entries(ROWS)) {
    rows.push([name, ...columns.map(({ summary }) => (summary ? figure(summary) : ''))]);
  }
  const widths = equalWidths(columns.length, TERMINAL_COLUMNS - LABEL_WIDTH - 1);
  return framed(['', ...columns.map(({ title }) => title)], rows, [LABEL_WIDTH, ...widths]);
}

function logs(report: Reproduction): string {
  const { head, rows } = logTable(report, formatLineRun);
  return framed(head, rows, equalWidths(head.length, TERMINAL_COLUMNS));
}

/** Widths of table columns that fill `total`, with a border before each and one at the end. */
function equalWidths(columns: number, total: number): number[] {
  return Array.from({ length: columns }, () => Math.floor((total - 1) / columns) - 1);
}

function nextSteps({ title, summary, command }: ColumnResult): string {
  const page = summary?.report ?? '';
  return joined([`${title}:`, page !== '' && `report: ${page}`, wrapCommand(command)]);
}
