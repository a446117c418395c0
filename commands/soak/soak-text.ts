import { counted } from '../../base/counted.ts';
import type { ResultRow } from '../../checker/rows/run-check.ts';
import { describeExtent } from '../../reports/failures/describe.ts';
import type { FailureGroup } from '../../reports/model/failure-group.ts';
import { describeEarlierSeeds } from '../../reports/summary/run-warnings.ts';
import { testedRow } from '../../reports/summary/situations.ts';
import {
  fitted,
  oneLine,
  painted,
  shortened,
  type TextOptions,
} from '../../reports/terminal/terminal.ts';
import { headlineLines } from '../../reports/text/evidence-text.ts';
import { blockOfGroup } from '../../reports/text/group-blocks.ts';
import {
  acceptedDamage,
  commandLines,
  FAILURES_NAMED,
  type FailureBlock,
  failureLines,
  sections,
} from '../../reports/text/layout.ts';
import { rowLines } from '../../reports/text/row-lines.ts';
import { scenarioTable } from '../../reports/text/scenario-table.ts';
import { describeNoReturn, formatShrunkSize } from '../../reports/text/shrink-text.ts';
import { acceptLines, WAVETANK_DEFECT } from '../../reports/wording/expected.ts';
import { signed } from '../../reports/wording/wording.ts';
import { adviceOf } from '../../runner/soak/summary/expected-findings.ts';
import { describeNotSeen } from '../../runner/soak/summary/soak-history.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { leadOfSoak, rowsOfSoak, situationsOfSoak } from '../../runner/soak/summary/soak-rows.ts';
import { extentOf, subjectOfSoak, summaryRows } from '../../runner/soak/summary/soak-totals.ts';
import { repetitionOf, resumeCommand } from './next-commands.ts';

/** Distinct failures that are shown in full; `summary.json` and the page have all of them. */
export const FAILURES_SHOWN = 10;
const ROWS_OF_COVERAGE = ['faults', 'recovery', 'time'];

export interface SoakTextOptions extends TextOptions {
  /** The results folder in which `replay` looks for a seed, unless it is told another. */
  readonly defaultOut?: string;
}

/**
 * The result of a soak in the layout of `reports/text/layout.ts`. `verbose` adds each failure's
 * rules, evidence and commands, and the totals. Ends with a newline.
 */
export function renderSoakText(report: SoakReport, options: SoakTextOptions): string {
  const { page = report.index, seeds } = report;
  const failures = report.failures.slice(0, options.verbose ? FAILURES_SHOWN : FAILURES_NAMED);
  const blocks = failures.map((group, at) => blockOf(report, group, at, options));
  const told = failureLines(blocks, options);
  const found = options.verbose
    ? failures.map((group, at) => [...(told[at] ?? []), ...detailsOf(group, options)])
    : [told[0] ?? [], told.slice(1).flat()];
  const totals = summaryRows(report).map(([name, value]) => name.padEnd(15) + oneLine(value));
  const prose = (lines: readonly string[]): string[] => lines.map((line) => fitted(options, line));
  const resume = resumeCommand(report);
  return sections(
    prose([...headLines(report, options), ...acceptedDamage(report.harms, blocks)]),
    ...found,
    prose([
      ...moreFailures(report, failures.length),
      ...(options.verbose ? notSeenLines(report) : []),
    ]),
    report.scenarios ? [scenarioTable(report.scenarios, options)] : [],
    seeds.done === 0 ? [] : rowLines(rowsToShow(report, options), options),
    options.verbose ? prose(totals) : [],
    [
      ...adviceLines(report, failures, options),
      page && `report: ${page}`,
      resume && commandLines('resume', resume, options),
    ],
  );
}

function headLines(report: SoakReport, options: TextOptions): string[] {
  const { verdict, cause } = report;
  const [lead, subject] = [leadOfSoak(report), oneLine(subjectOfSoak(report))];
  const title = `${painted(options, verdict, signed(verdict))}: ${lead || subject}`;
  const seeds = report.seeds.done === 0 ? cause : `seeds: ${cause}`;
  return [title, lead && subject, seeds, undetectedDefects(report)];
}

/** The failures of a soak need the room of the rows that only say what else it has covered. */
function rowsToShow(report: SoakReport, { verbose }: TextOptions): ResultRow[] {
  if (verbose) return [...rowsOfSoak(report), testedRow(situationsOfSoak(report))];
  const rows = [...rowsOfSoak(report), { name: 'time', lines: [extentOf(report)] }];
  const isAlarming = ({ verdict = 'valid' }: ResultRow): boolean => verdict !== 'valid';
  if (report.verdict !== 'invalid') return rows;
  return rows.filter((row) => isAlarming(row) || !ROWS_OF_COVERAGE.includes(row.name));
}

/** Only the worst failure has its cause and its command, so that the result fits a screen. */
function blockOf(
  report: SoakReport,
  group: FailureGroup,
  position: number,
  options: SoakTextOptions,
): FailureBlock {
  const block = blockOfGroup(group, report.earlierSoaks);
  if (position > 0 || report.verdict === 'valid')
    return options.verbose ? block : { ...block, cause: '', damage: '' };
  const { command, remark } = repetitionOf(report, group, options.defaultOut);
  if (options.verbose && command === group.command) return block;
  return { ...block, facts: [['note', remark]], command };
}

/** A soak that passes with `--bug` must not read like one of a healthy cluster. */
export function undetectedDefects({ seededDefects, verdict, expected }: SoakReport): string {
  if (seededDefects === undefined || verdict === 'invalid') return '';
  const outcome = expected === undefined ? 'not detected' : 'with only expected failures';
  return `seeded defect, ${outcome}: ${seededDefects.join(', ')}`;
}

/** A line that counts the failures that are not shown, if there are any. */
function moreFailures({ failures }: SoakReport, shown: number): string[] {
  const hidden = failures.length - shown;
  return hidden > 0 ? [`and ${counted(hidden, 'more failure')} in the report`] : [];
}

export function notSeenLines({ notSeen = [] }: SoakReport): string[] {
  return notSeen.map(describeNotSeen);
}

function adviceLines(
  report: SoakReport,
  shown: readonly FailureGroup[],
  options: TextOptions,
): string[] {
  const own = shown.filter(({ isWavetankDefect }) => isWavetankDefect);
  const seeds = [...new Set(own.map((group) => `seed ${group.seeds[0]}`))].join(', ');
  const scope = adviceOf(report.failures).isWavetankDefect ? '' : `${seeds}: `;
  return [
    own.length > 0 ? fitted(options, scope + WAVETANK_DEFECT) : '',
    ...(report.hasOnlyKnownDefects ? [] : acceptLines(adviceOf(shown), options)),
  ];
}

function detailsOf(group: FailureGroup, options: TextOptions): string[] {
  const { command, report, smallest, seededDefects, also, harms } = group;
  const [first = '', ...others] = group.seeds;
  const more = group.count > 6 ? ', …' : '';
  const seeds = others.length === 0 ? '' : ` (also ${others.slice(0, 5).join(', ')}${more})`;
  const prose = [
    harms.length === 0 && `found by ${oneLine(group.check)}`,
    ...harms.map((harm) => oneLine(`${describeExtent(harm)}: ${harm.rules.join(', ')}`)),
    ...headlineLines(group.headline),
    seededDefects && `seeded defect: ${seededDefects.join(', ')}`,
    also && `also reported as ${shortened(oneLine(also.join('; ')))}`,
    group.notShrunk && `not shrunk: ${oneLine(group.notShrunk)}`,
    ...(smallest ? describeNoReturn(smallest) : []),
    group.earlierSeeds && describeEarlierSeeds(group.earlierSeeds),
  ];
  const verbatim = [
    smallest && `smallest, ${formatShrunkSize(smallest)}: ${smallest.command}`,
    `seed ${first}${seeds}: ${command}`,
    report && `report: ${report}`,
  ];
  return [
    ...prose.flatMap((line) => (line ? fitted(options, `   ${line}`) : [])),
    ...verbatim.flatMap((line) => (line ? `   ${line}` : [])),
  ];
}
