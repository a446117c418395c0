import { formatCommand } from '../../base/format-command.ts';
import { stateBreaches } from '../../checker/figures/state.ts';
import type { ColumnResult, Reproduction } from '../model/reproduction.ts';
import { countersOf } from '../model/result-counters.ts';
import type { RunSummary } from '../model/run-summary.ts';
import { framed } from '../terminal/framed.ts';
import { joined, oneLine, painted, type TextOptions } from '../terminal/terminal.ts';
import { proseWidth, wrap, wrapCommand } from '../terminal/wrap.ts';
import { describePeakMemory } from '../wording/memory-words.ts';
import { describePanics } from '../wording/panics.ts';
import {
  costOf,
  formatLineRun,
  logNotes,
  logTable,
  outcomeOf,
} from '../wording/reproduction-outcome.ts';
import { SIMULATED_TIDB } from '../wording/target-wording.ts';
import { signed } from '../wording/wording.ts';

/** Table rows for a run that has a result. */
const ROWS: Readonly<Record<string, (summary: RunSummary) => string>> = {
  cause: ({ cause }) => cause,
  'peak memory': describePeakMemory,
  memory: (summary) => stateBreaches(countersOf(summary)),
  cost: costOf,
};

const LABEL_WIDTH = 15;

/**
 * Whether the issue was reproduced, what each run showed, the page and the next command. `verbose`
 * puts {@link detailsOf} before that. Only a long path exceeds the width.
 *
 * @param page path of the page that compares the runs
 */
export function renderReproduction(report: Reproduction, options: TextOptions, page = ''): string {
  const { verdict, words, cause } = outcomeOf(report);
  const width = proseWidth(options);
  const result = joined([
    painted(options, verdict, wrap(signed(verdict, `${words}: ${cause}`), width)),
    ...report.columns.map((column) => wrap(oneLine(resultOf(column)), width)),
    page !== '' && `report: ${page}`,
    nextCommand(report),
  ]);
  return `${joined([options.verbose === true && detailsOf(report, width), result], '\n\n')}\n`;
}

function resultOf({ title, summary, trouble }: ColumnResult): string {
  if (summary === undefined) return `${title}: ${trouble}`;
  const { verdict, cause, headline } = summary;
  const shown = joined([headline?.sentence ?? cause, headline && describePanics(summary)], '; ');
  return `${SIMULATED_TIDB} ${title} is ${verdict}: ${shown}`;
}

function nextCommand({ issue, quick }: Reproduction): string {
  return quick === undefined
    ? `Open the report: ${formatCommand('report')}`
    : `Run the full scenario, where the table grows into the quota: ${formatCommand('reproduce', [String(issue)])}`;
}

/** The runs side by side: their figures, then the log of the worst statement beside the issue's. */
function detailsOf(report: Reproduction, width: number): string {
  const { columns, quick } = report;
  const deviations = quick?.map((text) => wrap(`- ${text}`, width));
  const parts = [
    figures(columns, width),
    logs(report, width),
    wrap(logNotes(report).join('\n'), width),
    ...columns.map((column) => nextSteps(column, width)),
    deviations && ['--quick differs from the full scenario:', ...deviations].join('\n'),
  ];
  return joined(parts, '\n\n');
}

function figures(columns: readonly ColumnResult[], width: number): string {
  const rows = [['verdict', ...columns.map(({ summary, trouble }) => summary?.verdict ?? trouble)]];
  for (const [name, figure] of Object.entries(ROWS)) {
    rows.push([name, ...columns.map(({ summary }) => (summary ? figure(summary) : ''))]);
  }
  const widths = [LABEL_WIDTH, ...equalWidths(columns.length, width - LABEL_WIDTH - 1)];
  return framed(['', ...columns.map(({ title }) => title)], rows, { widths });
}

function logs(report: Reproduction, width: number): string {
  const { head, rows } = logTable(report, formatLineRun);
  return framed(head, rows, { widths: equalWidths(head.length, width) });
}

/** Widths of table columns that fill `total`, with a border before each and one at the end. */
function equalWidths(columns: number, total: number): number[] {
  return Array.from({ length: columns }, () => Math.floor((total - 1) / columns) - 1);
}

function nextSteps({ title, summary, command }: ColumnResult, width: number): string {
  const page = summary?.report ?? '';
  return joined([`${title}:`, page !== '' && `report: ${page}`, wrapCommand(command, width)]);
}
