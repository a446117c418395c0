import type { Reproduction } from '../model/reproduction.ts';
import type { RunSummary } from '../model/run-report.ts';
import { costOf, lineRun, logTable, outcomeOf } from '../reproduction-outcome.ts';
import { bytes, count, signed } from '../wording.ts';
import { framed } from './framed.ts';
import { painted, type TextOptions } from './terminal.ts';

/** Figures of a run that gave an answer, in the order in which they are printed. */
const FIGURES: Readonly<Record<string, (summary: RunSummary) => string>> = {
  cause: ({ cause }) => cause,
  verifications: ({ verifications: { ok, failed } }) => `${count(ok)} ok, ${failed} failed`,
  'memory at most': ({ memory }) =>
    memory === undefined ? '' : `${bytes(memory.peakTracked)} of ${bytes(memory.quota)}`,
  actions: ({ memory }) =>
    Object.entries(memory?.actions ?? {})
      .map(([name, times]) => `${name} ${count(times)}`)
      .join(', '),
  cost: costOf,
  report: ({ report }) => report,
};

const COLUMN_WIDTH = 44;

/**
 * The columns side by side: figures, then the log of the worst statement beside that of the issue,
 * runs of equal lines as one. The last line says whether the issue was reproduced.
 */
export function renderReproduction(report: Reproduction, options: TextOptions): string {
  const { columns } = report;
  const rows = [['verdict', ...columns.map(({ summary, trouble }) => summary?.verdict ?? trouble)]];
  for (const [name, figure] of Object.entries(FIGURES)) {
    rows.push([name, ...columns.map(({ summary }) => (summary ? figure(summary) : ''))]);
  }
  const widths = columns.map(() => COLUMN_WIDTH);
  const logs = logTable(report, lineRun);
  const { verdict, words, cause } = outcomeOf(report);
  return `${[
    framed(['', ...columns.map(({ title }) => title)], rows, [16, ...widths]),
    framed(logs.head, logs.rows, [COLUMN_WIDTH, ...widths]),
    columns.map(({ title, command }) => `${title}: ${command}`).join('\n'),
    painted(options, verdict, signed(verdict, `${words}: ${cause}`)),
  ].join('\n\n')}\n`;
}
