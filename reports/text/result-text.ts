import { counted } from '../../base/counted.ts';
import { formatCommand } from '../../base/format-command.ts';
import { bisectCommands } from '../bug-report/bisect-commands.ts';
import { valuesWarningOf } from '../bug-report/finding-words.ts';
import {
  EXPECT_KNOWN_DEFECTS,
  failsOnlyForKnownDefects,
  findingsFolderLine,
  findingsLines,
} from '../bug-report/findings-text.ts';
import { harmsOfRun } from '../failures/of-run.ts';
import type { NextCommand, RunReport } from '../model/run-report.ts';
import { rowsOfRun } from '../summary/run-rows.ts';
import { areScriptsNamed } from '../summary/run-subjects.ts';
import { describeAllHarms, titleOfRun } from '../summary/run-title.ts';
import { warningsOf } from '../summary/run-warnings.ts';
import { situationsOfRun, testedRow } from '../summary/situations.ts';
import {
  earlyEndOf,
  FROM_REACHED_AGE,
  NO_VIOLATION,
  pendingTrace,
  standingOf,
} from '../summary/standing.ts';
import { fitted, joined, oneLine, painted, type TextOptions } from '../terminal/terminal.ts';
import { acceptLines, WAVETANK_DEFECT } from '../wording/expected.ts';
import { isKnownIssue, KNOWN_ISSUE, panicLine } from '../wording/panics.ts';
import { lengthOfRun } from '../wording/target-wording.ts';
import { seededDefects, signed, violatedOrNot } from '../wording/wording.ts';
import { acceptedDamage, commandLines, FAILURES_NAMED, failureLines, sections } from './layout.ts';
import { rowLines } from './row-lines.ts';
import { blocksOfRun } from './run-blocks.ts';

/** A valid result gives up its empty lines, and then its time, to stay within this many. */
const VALID_LINES = 12;

/**
 * The result of a run in the layout of `layout.ts`. With `verbose` it has the violated rules and
 * all commands. Ends with a line feed.
 */
export function resultLines(report: RunReport, options: TextOptions): string {
  const { summary } = report;
  const { verdict, sentence } = standingOf(report);
  const isRunning = report.running !== undefined;
  const label =
    verdict === 'running'
      ? painted(options, 'plain', '… running')
      : painted(options, verdict, signed(verdict) + (isRunning ? ', still running' : ''));
  const prose = (line: string): string => fitted(options, oneLine(line));
  const blocks = blocksOfRun(report);
  const told = options.verbose || !areAllCompared(summary) ? blocks : [];
  const shown = options.verbose ? told : told.slice(0, FAILURES_NAMED);
  const head = [
    fitted(options, `${label}: ${oneLine(titleOfRun(summary))}`),
    ...acceptedDamage(harmsOfRun(summary.violations ?? []), blocks).map(prose),
    blocks.length === 0 && sentence !== NO_VIOLATION && prose(sentence),
  ];
  const notes = [
    told.length > shown.length && `and ${counted(told.length - shown.length, 'more failure')}`,
    ...(options.verbose ? [violatedLine(report), describeAllHarms(summary)] : []),
    blocks.length > 0 && panicLine(report),
    summary.isWavetankDefect && WAVETANK_DEFECT,
    earlyEndOf(report),
    seededDefects(summary),
    ...warningsOf(summary).map((text) => `warning: ${text}`),
  ];
  const rows = [...rowsOfRun(report), testedRow(situationsOfRun(report))];
  const time = { name: 'time', lines: [lengthOfRun(report, verdict === 'invalid')] };
  const timed = rowLines([...rows, time], options);
  const closing = closingLines(report, options, shown[0]?.command);
  const opening = [
    head,
    ...failureLines(shown, options),
    notes.map((line) => line && prose(line)),
    findingsLines(summary.findings, options.verbose).map((line) => fitted(options, line)),
  ];
  if (verdict !== 'valid') return sections(...opening, timed, closing);
  // After a valid run only the report follows, which needs no paragraph of its own.
  const spaced = sections(...opening, [...timed, ...closing]);
  if (options.verbose) return spaced;
  const dense = (lines: readonly string[]): string =>
    sections([...opening.flat(), ...lines, ...closing]);
  return [spaced, dense(timed), dense(rowLines(rows, options))].find(fits) ?? dense(timed);
}

function fits(text: string): boolean {
  return text.trimEnd().split('\n').length <= VALID_LINES;
}

/** Whether every failure has its line in the comparison with a base. */
function areAllCompared({ violations = [] }: RunReport['summary']): boolean {
  const failing = violations.filter(({ isExpected }) => !isExpected);
  return failing.length > 0 && failing.every(({ finding, label }) => finding && label);
}

/** @param shown the command that the worst failure has shown */
function closingLines(report: RunReport, options: TextOptions, shown?: string): (string | false)[] {
  const { summary, commands, running } = report;
  const prose = (line: string): string => fitted(options, oneLine(line));
  const next = running ? [] : options.verbose === true ? commands : nextCommand(report);
  const warning = valuesWarningOf(report.contract?.findings ?? [], report.contract?.origin);
  const steps = [pendingTrace(report) ?? [], next].flat().filter((one) => one.command !== shown);
  return [
    ...(failsOnlyForKnownDefects(summary)
      ? [prose(EXPECT_KNOWN_DEFECTS)]
      : offerLines(summary, options)),
    ...gapsOf(report, options).map((text) => prose(`not checked: ${text}`)),
    Boolean(summary.findings?.length) &&
      !running &&
      findingsFolderLine(`${summary.runDir}/findings`, report.contract?.origin),
    warning !== undefined && prose(warning),
    ...(options.verbose ? bisectLines(report) : []),
    summary.servers?.data !== undefined && `server data: ${summary.servers.data}`,
    summary.report !== '' && `report: ${summary.report}`,
    ...steps.map(({ purpose, command }) => commandLines(purpose, command, options)),
  ];
}

/** The usual answer to a regression is to fix the change, so only `verbose` offers to accept one. */
function offerLines(summary: RunReport['summary'], options: TextOptions): string[] {
  return summary.base && !options.verbose ? [] : acceptLines(summary, options);
}

/** For the worst regression. The bug report of each finding has its own commands. */
function bisectLines({ contract }: RunReport): string[] {
  const worst = contract?.findings.find(({ label }) => label?.name === 'regression');
  if (contract === undefined || worst === undefined) return [];
  const { origin } = contract;
  const quotedFolder = origin.absoluteFolder ?? origin.quotedFolder;
  const commands = bisectCommands(worst, { ...origin, quotedFolder });
  if (commands.length === 0) return [];
  return ["To find the commit, in TiDB's repository:", ...commands.map((line) => `  ${line}`)];
}

/** A short search passes without having met most operators. Other cases do not aim to meet them. */
function gapsOf({ summary, contract }: RunReport, { verbose }: TextOptions): readonly string[] {
  const { notExamined = [], unreachedOperators = [] } = contract ?? {};
  if (summary.case !== 'memory') return verbose ? notExamined : [];
  if (unreachedOperators.length === 0) return notExamined;
  // The plans of a script's statements are not read.
  const areNamed = areScriptsNamed(summary);
  if (areNamed) return notExamined;
  const whose = areNamed === undefined ? '' : ' of the search';
  return [
    ...notExamined,
    `operators that were in no plan${whose}: ${unreachedOperators.join(', ')}`,
  ];
}

function violatedLine({ summary, headline }: RunReport): string {
  if (headline === undefined) return '';
  const name = joined([headline.violated, headline.rule], ', ');
  return name && `${violatedOrNot(summary.verdict)}: ${name}.`;
}

/**
 * A failure is shrunk next, unless it is known, and a valid run needs nothing. The report lists the
 * other commands.
 */
function nextCommand(report: RunReport): readonly NextCommand[] {
  if (isKnownIssue(report)) {
    const { withFixed: purpose, comparison: command } = KNOWN_ISSUE;
    return [report.commands.find((one) => one.purpose === purpose) ?? { purpose, command }];
  }
  const rest = report.commands.find(({ purpose }) => purpose === FROM_REACHED_AGE);
  if (rest !== undefined && report.summary.verdict !== 'invalid') return [rest];
  if (report.summary.verdict === 'valid') return [];
  const shrink = report.commands.find(({ command }) => command.startsWith(formatCommand('shrink')));
  return shrink === undefined ? report.commands.slice(0, 1) : [shrink];
}
