import { counted } from '../../base/counted.ts';
import {
  describeExtent,
  describeTimes,
  evidenceOfHarm,
  leadingHarms,
} from '../../reports/failures/describe.ts';
import { describeNovelty } from '../../reports/failures/novelty.ts';
import type { FailureGroup } from '../../reports/model/failure-group.ts';
import { describeEarlierSeeds } from '../../reports/summary/run-warnings.ts';
import {
  fitted,
  joined,
  oneLine,
  painted,
  shortened,
  type TextOptions,
} from '../../reports/terminal/terminal.ts';
import { headlineLines } from '../../reports/text/evidence-text.ts';
import { RESULT_COLUMNS, rowLines } from '../../reports/text/row-lines.ts';
import { describeNoReturn, formatRunSize } from '../../reports/text/shrink-text.ts';
import { acceptLines, WAVETANK_DEFECT } from '../../reports/wording/expected.ts';
import { signed } from '../../reports/wording/wording.ts';
import { adviceOf } from '../../runner/soak/summary/expected-findings.ts';
import { describeNotSeen } from '../../runner/soak/summary/soak-history.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { leadOfSoak, rowsOfSoak } from '../../runner/soak/summary/soak-rows.ts';
import { extentOf, subjectOfSoak, summaryRows } from '../../runner/soak/summary/soak-totals.ts';
import { nextCommands } from './next-commands.ts';

/** Distinct failures that are shown in full; `summary.json` and the page have all of them. */
export const FAILURES_SHOWN = 10;
/** Distinct failures that are named without `--verbose`. */
const FAILURES_NAMED = 4;
/** Without `--verbose`, the sentence of a failure takes two lines, and each of its harms one. */
const FAILURE_CHARS = 150;
const HARM_CHARS = 78;

export interface SoakTextOptions extends TextOptions {
  /** The results folder in which `replay` looks for a seed, unless it is told another. */
  readonly defaultOut?: string;
}

/**
 * The result of a soak for a terminal: the worst harm and its seed, the failures, the rows, the
 * report and the next command. `verbose` adds each failure's evidence and commands, and the totals.
 * Ends with a newline.
 */
export function renderSoakText(report: SoakReport, given: SoakTextOptions): string {
  const { page = report.index, failures, seeds } = report;
  const options = { ...given, columns: Math.min(given.columns ?? Infinity, RESULT_COLUMNS) };
  const head = fitted(options, joined(headLines(report, options)));
  const rows = seeds.done === 0 ? [] : rowLines(rowsOfSoak(report), options);
  const tail = joined([
    ...adviceLines(report, options),
    page && `report: ${page}`,
    ...nextCommands(report, options.defaultOut),
  ]);
  const shown = options.verbose ? FAILURES_SHOWN : FAILURES_NAMED;
  const found = joined([
    ...failures.slice(0, shown).map((group) => failureText(report, group, options)),
    ...moreFailures(report, shown),
  ]);
  if (options.verbose !== true)
    return `${joined([head, found, ...rows, seeds.done > 0 && extentOf(report), tail])}\n`;
  const totals = summaryRows(report).map(([name, value]) => name.padEnd(15) + oneLine(value));
  const changes = joined([found, fitted(given, joined(notSeenLines(report)))]);
  return `${joined([head, changes, joined(rows), fitted(given, joined(totals)), tail], '\n\n')}\n`;
}

function headLines(report: SoakReport, options: TextOptions): string[] {
  const { verdict, cause, harms } = report;
  const [lead, subject] = [leadOfSoak(report), oneLine(subjectOfSoak(report))];
  return [
    `${painted(options, verdict, signed(verdict))}: ${lead || subject}`,
    ...leadingHarms(harms).map((harm) => shortened(oneLine(harm.cause), FAILURE_CHARS)),
    lead && subject,
    cause,
    undetectedDefects(report),
  ];
}

/** A soak that passes with `--bug` must not read like one of a healthy cluster. */
export function undetectedDefects({ seededDefects, verdict, expected }: SoakReport): string {
  if (seededDefects === undefined || verdict === 'invalid') return '';
  const outcome = expected === undefined ? 'not detected' : 'with only expected violations';
  return `seeded defect, ${outcome}: ${seededDefects.join(', ')}`;
}

/** A line that counts the failures that are not shown, if there are any. */
export function moreFailures({ failures, folder }: SoakReport, shown: number): string[] {
  const hidden = failures.length - shown;
  return hidden > 0 ? [`and ${counted(hidden, 'more cause')} in ${folder}/summary.json`] : [];
}

export function notSeenLines({ notSeen = [] }: SoakReport): string[] {
  return notSeen.map(describeNotSeen);
}

function adviceLines(report: SoakReport, options: TextOptions): string[] {
  const shown = report.failures.slice(0, options.verbose ? FAILURES_SHOWN : FAILURES_NAMED);
  const own = shown.filter(({ isWavetankDefect }) => isWavetankDefect);
  const seeds = [...new Set(own.map((group) => `seed ${group.seeds[0]}`))].join(', ');
  const scope = adviceOf(report.failures).isWavetankDefect ? '' : `${seeds}: `;
  return [
    own.length > 0 ? fitted(options, scope + WAVETANK_DEFECT) : '',
    ...(report.hasOnlyKnownDefects ? [] : acceptLines(adviceOf(shown))),
  ];
}

function failureText(report: SoakReport, group: FailureGroup, options: TextOptions): string {
  const { verdict, check, cause, knownSince } = group;
  const times = signed(verdict, describeTimes(group));
  const head = joined([times, describeNovelty(knownSince, report.earlierSoaks)], ', ');
  const title = `${head}  ${oneLine(check)}: ${oneLine(cause)}`;
  const harms = group.harms.map((harm) =>
    oneLine(`${describeExtent(harm)}: ${evidenceOfHarm(harm, group)}`),
  );
  const lines = options.verbose
    ? [shortened(title, 2 * FAILURE_CHARS), ...harms.map((line) => `  ${shortened(line)}`)]
    : [shortened(title, FAILURE_CHARS), ...harms.map((line) => `  ${shortened(line, HARM_CHARS)}`)];
  const text = fitted(options, joined(lines)).replace(times, painted(options, verdict, times));
  return options.verbose ? joined([text, ...detailsOf(group)], '\n  ') : text;
}

function detailsOf(group: FailureGroup): (string | undefined)[] {
  const { command, report, smallest, seededDefects, also } = group;
  const [first = '', ...others] = group.seeds;
  const more = group.count > 6 ? ', …' : '';
  const seeds = others.length === 0 ? '' : ` (also ${others.slice(0, 5).join(', ')}${more})`;
  return [
    ...headlineLines(group.headline),
    seededDefects && `seeded defect: ${seededDefects.join(', ')}`,
    smallest && `smallest, ${formatRunSize(smallest.after)}: ${smallest.command}`,
    group.notShrunk && `not shrunk: ${oneLine(group.notShrunk)}`,
    ...(smallest ? describeNoReturn(smallest) : []),
    `seed ${first}${seeds}: ${command}`,
    group.earlierSeeds && describeEarlierSeeds(group.earlierSeeds),
    report && `report: ${report}`,
    also && `also reported as ${shortened(oneLine(also.join('; ')))}`,
  ];
}
