import { counted } from '../../base/counted.ts';
import { valuesWarningOf } from '../bug-report/finding-words.ts';
import { findingsFolderLine, findingsLines } from '../bug-report/findings-text.ts';
import type { QuotaReport, TargetSweep } from '../model/quota-sweep.ts';
import { checkCounts, isNotExercised, whyNotExercised } from '../summary/check-counts.ts';
import { framed } from '../terminal/framed.ts';
import { joined, oneLine, painted, type TextOptions } from '../terminal/terminal.ts';
import { proseWidth, wrap } from '../terminal/wrap.ts';
import {
  conclusionsOf,
  ESTIMATE_NOTICE,
  labelOf,
  type QuotaRow,
  quotaRows,
  summaryOf,
  verdictLabel,
} from '../wording/quota-table.ts';
import { failedLines, nameOfLine, signed, VERDICT_SIGN } from '../wording/wording.ts';
import { sections } from './layout.ts';

/** The verdict, the table of quotas, and the conclusions and findings of each target. */
export function renderQuotaText(report: QuotaReport, options: TextOptions): string {
  const { verdict, targets, isEstimate } = report;
  const prose = (text: string): string => wrap(oneLine(text), proseWidth(options));
  const [warning] = targets.flatMap((one) => valuesWarningOf(one.findings ?? [], one.origin) ?? []);
  return sections(
    [
      painted(options, verdict, signed(verdict, verdictLabel(report))),
      prose(report.cause),
      isEstimate && prose(ESTIMATE_NOTICE),
      ...(report.ignored ?? []).map((text) => prose(`ignored: ${text}`)),
    ],
    [table(report, options)],
    ...targets.map((target) => [findings(target, options)]),
    [
      report.report !== '' &&
        targets.some((target) => target.findings?.length) &&
        findingsFolderLine(
          report.report.replace(/report\.html$/, 'findings'),
          ...targets.map(({ origin }) => origin),
        ),
      warning !== undefined && prose(warning),
      report.report !== '' && `report: ${report.report}`,
    ],
  );
}

function table(report: QuotaReport, options: TextOptions): string {
  const all = quotaRows(report.targets);
  const isRepetitive = (at: number): boolean =>
    [-2, -1, 0, 1].every((by) => isCleanlyCancelled(all[at + by]));
  const rows = all.filter((_, at) => !isRepetitive(at));
  const omitted = all.length - rows.length;
  return joined([
    tableOf(rows, report, options),
    omitted > 0 && `not shown: ${counted(omitted, 'quota')} at which every round was cancelled`,
  ]);
}

function isCleanlyCancelled(row: QuotaRow | undefined): boolean {
  return (
    row !== undefined &&
    row.remedy === undefined &&
    row.cells
      .flat()
      .every(
        ({ ending, session, leakedFiles, loggedPanic }) =>
          ending === 'cancelled' && session === 'usable' && !leakedFiles && !loggedPanic,
      )
  );
}

function tableOf(
  rows: readonly QuotaRow[],
  { targets, isEstimate }: QuotaReport,
  options: TextOptions,
): string {
  if (rows.length === 0) return '';
  const sweep = targets.flatMap(({ executions }) => executions);
  const labels = rows.map((row) => labelOf(row, sweep).replace(' with ', ' with\n'));
  if (targets.length === 1) {
    // The time that a simulation takes says nothing about a server.
    const ifMeasured = (cell: string): string[] => (isEstimate ? [] : [cell]);
    const body = rows.map(({ cells: [executions = []] }, i) => {
      const { ending, memory, disk, time, result } = summaryOf(executions);
      return [
        labels[i] ?? '',
        ending.replaceAll(', ', '\n'),
        memory,
        disk,
        ...ifMeasured(time),
        result,
      ];
    });
    return framed(
      ['quota', 'ending', 'memory', 'disk', ...ifMeasured('time'), 'result'],
      body,
      options,
    );
  }
  const body = rows.map(({ cells }, i) => [
    labels[i] ?? '',
    ...cells.map(summaryOf).map(({ ending, memory, disk, result }) => {
      const figures = joined([memory, disk && `disk ${disk}`], ', ');
      return joined([
        joined([ending, result && `result: ${result}`], '; '),
        figures && `  ${figures}`,
      ]);
    }),
  ]);
  const head = targets.map(
    ({ version, server, isEstimate }) =>
      `${oneLine(version)}\n${oneLine(server)}${isEstimate ? ' (estimate)' : ''}`,
  );
  return framed(['quota', ...head], body, options);
}

function findings(target: TargetSweep, options: TextOptions): string {
  const { version, server, checks, notExamined } = target;
  const failed = failedLines(checks).map((line) => {
    const sign = painted(options, line.verdict, VERDICT_SIGN[line.verdict]);
    return `${sign} ${nameOfLine(line)}: ${oneLine(line.cause)}`;
  });
  const isRepeated = (note = ''): boolean => notExamined.some((text) => text.endsWith(note));
  const unexercised = checks
    .filter((check) => isNotExercised(check) && !isRepeated(whyNotExercised(check)))
    .map((check) => `not checked: ${check.name}: ${oneLine(whyNotExercised(check))}`);
  const lines = [
    ...conclusionsOf(target),
    `checks: ${checkCounts(checks)}`,
    ...failed,
    ...findingsLines(target.findings),
    ...unexercised,
    ...notExamined.map((text) => `not checked: ${oneLine(text)}`),
  ];
  const title = painted(options, 'plain', oneLine(`${version}, ${server}`));
  return joined([title, wrap(lines.map((line) => `  ${line}`).join('\n'), proseWidth(options))]);
}
