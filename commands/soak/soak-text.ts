import { count, counted } from '../../base/counted.ts';
import { acceptLines, WAVETANK_DEFECT } from '../../reports/expected.ts';
import type { ResultRow } from '../../reports/result-rows.ts';
import { describeEarlierSeeds } from '../../reports/run-warnings.ts';
import { headlineLines } from '../../reports/text/evidence-text.ts';
import { rowLines } from '../../reports/text/row-lines.ts';
import { describeNoReturn, formatRunSize } from '../../reports/text/shrink-text.ts';
import {
  fitted,
  joined,
  oneLine,
  painted,
  shortened,
  type TextOptions,
} from '../../reports/text/terminal.ts';
import { signed } from '../../reports/wording.ts';
import { adviceOf, expectedRows } from '../../runner/soak/expected-findings.ts';
import { describeNotSeen, newAndKnown, noveltyOf } from '../../runner/soak/soak-history.ts';
import type { FailureGroup, SoakReport } from '../../runner/soak/soak-report.ts';
import { extentOf, rowsOfSoak, summaryRows, testedBySoak } from '../../runner/soak/soak-totals.ts';

/** Distinct failures that are shown in full; `summary.json` and the page have all of them. */
export const FAILURES_SHOWN = 10;
/** Distinct failures that are named without `--verbose`. */
const FAILURES_NAMED = 4;

/**
 * The result of a soak for a terminal: the verdict, the failures or what was shown, the report and
 * the next command. `verbose` adds each failure's commands, and the totals. Ends with a newline.
 */
export function renderSoakText(
  report: SoakReport,
  options: TextOptions & { readonly verbose?: boolean },
): string {
  const { verdict, cause, page = report.index } = report;
  const prose = (lines: readonly string[]): string => fitted(options, joined(lines));
  const head = prose([
    joined([painted(options, verdict, signed(verdict)), newAndKnown(report)], ': '),
    cause,
    undetectedDefects(report),
  ]);
  const tail = joined([
    ...adviceLines(report, options),
    page && `report: ${page}`,
    ...nextCommands(report),
  ]);
  if (options.verbose !== true) return `${joined([head, prose(brief(report, options)), tail])}\n`;
  const failures = report.failures
    .slice(0, FAILURES_SHOWN)
    .map((group) =>
      joined([fitted(options, titleOf(report, group, options)), ...detailsOf(group)], '\n  '),
    );
  const found = joined([
    ...failures,
    ...moreFailures(report, FAILURES_SHOWN),
    prose(notSeenLines(report)),
  ]);
  const rows = [targetRow(report), ...summaryRows(report), ...expectedRows(report)].map(
    ([name, value]) => `${name.padEnd(15)}${oneLine(value)}`,
  );
  return `${joined([head, found, prose(rows), tail], '\n\n')}\n`;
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
    ...(report.hasOnlyKnownDefects ? [] : acceptLines(adviceOf(shown).unexpected)),
  ];
}

function targetRow(report: SoakReport): ResultRow {
  return ['target', testedBySoak(report)];
}

function brief(report: SoakReport, options: TextOptions): string[] {
  const { failures, seeds } = report;
  if (seeds.done === 0) return rowLines([targetRow(report)], options);
  const named = failures.slice(0, FAILURES_NAMED).map((group) => titleOf(report, group, options));
  const rows = rowLines([targetRow(report), ...rowsOfSoak(report)], options);
  return [...named, ...moreFailures(report, FAILURES_NAMED), ...rows, extentOf(report)];
}

/** Empty in CI, whose runner is gone by the time its output is read. */
export function resumeCommand({ resume }: SoakReport): string {
  const { CI } = process.env;
  return CI && CI !== 'false' ? '' : resume;
}

function nextCommands(report: SoakReport): string[] {
  const {
    failures: [first],
    verdict,
  } = report;
  const resume = resumeCommand(report);
  const next = resume === '' ? [] : [`resume: ${resume}`];
  if (first === undefined || verdict === 'valid') return next;
  const { smallest, command, seeds, earlierSeeds } = first;
  const history = earlierSeeds ? ` (${describeEarlierSeeds(earlierSeeds)})` : '';
  if (smallest === undefined) return [`run seed ${seeds[0]} again${history}: ${command}`, ...next];
  return [`run seed ${seeds[0]}, shrunk: ${smallest.command}`, ...next];
}

function titleOf(report: SoakReport, group: FailureGroup, options: TextOptions): string {
  const { outcome, verdict, check, cause } = group;
  const times = painted(options, verdict, signed(verdict, `${outcome} ×${count(group.count)}`));
  const head = joined([times, noveltyOf(report, group)], ', ');
  return `${head}  ${oneLine(check)}: ${shortened(oneLine(cause))}`;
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
