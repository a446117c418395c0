import { formatCommand } from '../../base/format-command.ts';
import { clockMs } from '../../base/virtual-time.ts';
import { bisectCommands } from '../bug-report/bisect-commands.ts';
import {
  EXPECT_KNOWN_DEFECTS,
  failsOnlyForKnownDefects,
  findingsFolderLine,
  findingsLines,
} from '../bug-report/findings-text.ts';
import { withSides } from '../drawing/bridges.ts';
import type { NextCommand, RunReport } from '../model/run-report.ts';
import { rowsOfRun } from '../summary/run-rows.ts';
import { describeAllHarms, leadOfRun, titleOfRun } from '../summary/run-title.ts';
import { warningsOf } from '../summary/run-warnings.ts';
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
import { earlierStepOf, faultsAtCause } from '../wording/plan-outcome.ts';
import { lengthOfRun } from '../wording/target-wording.ts';
import { seededDefects, signed, violatedOrNot } from '../wording/wording.ts';
import { rowLines } from './row-lines.ts';

/**
 * The result of a run in about ten lines: the verdict, the worst harm, its cause, the rows, the
 * path of the report, and the next command. With `verbose`, all commands.
 */
export function resultLines(report: RunReport, options: TextOptions): string {
  const { summary, commands } = report;
  const { verdict, sentence, isFinding } = standingOf(report);
  const isRunning = report.running !== undefined;
  const label =
    verdict === 'running'
      ? painted(options, 'plain', '… running')
      : painted(options, verdict, signed(verdict) + (isRunning ? ', still running' : ''));
  const { harms, relation } = leadOfRun(summary);
  const cause = [
    ...harms.map((one) => one.sentence),
    sentence === NO_VIOLATION ? '' : joined([relation, sentence], ': '),
    ...(isFinding ? findingLines(report) : []),
  ];
  const context = [
    earlyEndOf(report),
    seededDefects(summary),
    ...warningsOf(summary).map((text) => `warning: ${text}`),
  ];
  const time = { name: 'time', lines: [lengthOfRun(summary).withWallTime] };
  const next = isRunning ? [] : options.verbose === true ? commands : nextCommand(report);
  const prose = (line: string): string => fitted(options, oneLine(line));
  const steps = [pendingTrace(report) ?? [], next].flat();
  return joined([
    fitted(options, `${label}: ${oneLine(titleOfRun(summary))}`),
    ...cause.map(prose),
    ...rowLines([...rowsOfRun(report), time], options),
    ...context.map(prose),
    ...findingsLines(summary.findings).map((line) => fitted(options, line)),
    ...(failsOnlyForKnownDefects(summary) ? [prose(EXPECT_KNOWN_DEFECTS)] : acceptLines(summary)),
    ...gapsOf(report).map((text) => prose(`not examined: ${text}`)),
    Boolean(summary.findings?.length) &&
      !isRunning &&
      findingsFolderLine(`${summary.runDir}/findings`, report.contract?.origin),
    ...bisectLines(report),
    summary.servers?.data && `server data: ${summary.servers.data}`,
    summary.report !== '' && `report: ${summary.report}`,
    ...steps.map(({ purpose, command }) => `${purpose}: ${command}`),
  ]);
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
function gapsOf({ summary, contract }: RunReport): readonly string[] {
  const { notExamined = [], unreachedOperators = [] } = contract ?? {};
  if (summary.case !== 'memory' || unreachedOperators.length === 0) return notExamined;
  return [...notExamined, `operators that were in no plan: ${unreachedOperators.join(', ')}`];
}

function findingLines(report: RunReport): string[] {
  const { firstViolation: first } = report;
  const stepAtUs = earlierStepOf(report);
  const around = first && faultsAtCause(withSides(report), first, stepAtUs);
  const caused = stepAtUs === undefined ? '' : `, caused at ${clockMs(stepAtUs)}`;
  return [
    violatedLine(report),
    first ? `First seen at ${clockMs(first.atUs)}${caused}. ${around}` : '',
    describeAllHarms(report.summary),
    panicLine(report),
    report.summary.isWavetankDefect ? WAVETANK_DEFECT : '',
  ];
}

function violatedLine({ summary, headline }: RunReport): string {
  if (headline === undefined) return '';
  const name = joined([headline.violated, headline.rule], ', ');
  return name && `${violatedOrNot(summary.verdict)}: ${name}.`;
}

/** A failure is shrunk next, unless it is known. The report lists the other commands. */
function nextCommand(report: RunReport): readonly NextCommand[] {
  if (isKnownIssue(report)) {
    const { withFixed: purpose, comparison: command } = KNOWN_ISSUE;
    return [report.commands.find((one) => one.purpose === purpose) ?? { purpose, command }];
  }
  const rest = report.commands.find(({ purpose }) => purpose === FROM_REACHED_AGE);
  if (rest !== undefined && report.summary.verdict !== 'invalid') return [rest];
  const onOld = report.commands.find(({ purpose }) => purpose === KNOWN_ISSUE.onItsVersion);
  if (onOld !== undefined) return [onOld];
  const shrink = report.commands.find(({ command }) => command.startsWith(formatCommand('shrink')));
  return shrink === undefined ? report.commands.slice(0, 1) : [shrink];
}
