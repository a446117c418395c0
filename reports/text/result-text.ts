import { clockMs } from '../../base/virtual-time.ts';
import { withSides } from '../bridges.ts';
import {
  EXPECT_KNOWN_DEFECTS,
  failsOnlyForKnownDefects,
  findingsFolderLine,
  findingsLines,
} from '../bug-report/findings-text.ts';
import { acceptLines, WAVETANK_DEFECT } from '../expected.ts';
import type { NextCommand, RunReport } from '../model/run-report.ts';
import { isKnownIssue, KNOWN_ISSUE, panicLine } from '../panics.ts';
import { rowsOfRun } from '../result-rows.ts';
import { warningsOf } from '../run-warnings.ts';
import { earlyEndOf, NO_VIOLATION, pendingTrace, standingOf } from '../standing.ts';
import { targetName } from '../target-name.ts';
import { lengthOfRun } from '../target-wording.ts';
import { seededDefects, signed, violatedOrNot } from '../wording.ts';
import { faultsAround } from './plan-outcome.ts';
import { rowLines } from './row-lines.ts';
import { fitted, joined, oneLine, painted, type TextOptions } from './terminal.ts';

/** Further violated checks that are named. */
const NAMES_SHOWN = 4;

/**
 * The result of a run in about ten lines: the verdict, its cause, its rows, the path of the
 * report, and the next command. With `verbose`, all commands.
 */
export function resultLines(report: RunReport, options: TextOptions): string {
  const { summary, commands } = report;
  const { verdict, sentence, isFinding } = standingOf(report);
  const isRunning = report.running !== undefined;
  const label =
    verdict === 'running'
      ? painted(options, 'plain', '… running')
      : painted(options, verdict, signed(verdict) + (isRunning ? ', still running' : ''));
  const cause = [
    sentence === NO_VIOLATION ? '' : sentence,
    ...(isFinding ? findingLines(report) : []),
  ];
  const context = [
    earlyEndOf(report),
    seededDefects(summary),
    `${summary.case}, seed ${summary.seed}: ${lengthOfRun(summary).withWallTime}.`,
    ...warningsOf(summary).map((text) => `warning: ${text}`),
  ];
  const next = isRunning ? [] : options.verbose === true ? commands : nextCommand(report);
  const prose = (line: string): string => fitted(options, oneLine(line));
  const steps = [pendingTrace(report) ?? [], next].flat();
  return joined([
    label,
    ...cause.map(prose),
    ...rowLines([['target', targetName(summary)], ...rowsOfRun(report)], options),
    ...context.map(prose),
    ...findingsLines(summary.findings).map((line) => fitted(options, line)),
    ...(failsOnlyForKnownDefects(summary)
      ? [prose(EXPECT_KNOWN_DEFECTS)]
      : acceptLines(summary.unexpected)),
    ...gapsOf(report).map((text) => prose(`not examined: ${text}`)),
    Boolean(summary.findings?.length) &&
      !isRunning &&
      findingsFolderLine(`${summary.runDir}/findings`, report.contract?.origin),
    summary.servers?.data && `server data: ${summary.servers.data}`,
    summary.report !== '' && `report: ${summary.report}`,
    ...steps.map(({ purpose, command }) => `${purpose}: ${command}`),
  ]);
}

/** A short search passes without having met most operators. Other cases do not aim to meet them. */
function gapsOf({ summary, contract }: RunReport): readonly string[] {
  const { notExamined = [], unreachedOperators = [] } = contract ?? {};
  if (summary.case !== 'memory' || unreachedOperators.length === 0) return notExamined;
  return [...notExamined, `operators that were in no plan: ${unreachedOperators.join(', ')}`];
}

function findingLines(report: RunReport): string[] {
  const { firstViolation: first } = report;
  const around = first && faultsAround(withSides(report), first.atUs, first.beganUs);
  return [
    violatedLine(report),
    alsoViolated(report),
    first ? `First seen at ${clockMs(first.atUs)}. ${around}` : '',
    panicLine(report),
    report.summary.isWavetankDefect ? WAVETANK_DEFECT : '',
  ];
}

function violatedLine({ summary, headline }: RunReport): string {
  if (headline === undefined) return '';
  const name = joined([headline.violated, headline.rule], ', ');
  return name && `${violatedOrNot(summary.verdict)}: ${name}.`;
}

function alsoViolated({ checks, summary, firstViolation: first }: RunReport): string {
  const invalid = checks.filter(({ verdict }) => verdict === 'invalid').map(({ name }) => name);
  const others = invalid.filter((name) => name !== (first?.check ?? summary.check ?? invalid[0]));
  if (others.length === 0) return '';
  const more = others.length > NAMES_SHOWN ? ` and ${others.length - NAMES_SHOWN} more` : '';
  return `Also violated: ${others.slice(0, NAMES_SHOWN).join(', ')}${more}.`;
}

/** A failure is shrunk next, unless it is known. The report lists the other commands. */
function nextCommand(report: RunReport): readonly NextCommand[] {
  if (isKnownIssue(report)) {
    return [{ purpose: 'Compare it with a fixed version', command: KNOWN_ISSUE.comparison }];
  }
  const onOld = report.commands.find(({ purpose }) => purpose === KNOWN_ISSUE.onItsVersion);
  if (onOld !== undefined) return [onOld];
  const shrink = report.commands.find(({ command }) => command.startsWith('npx wavetank shrink '));
  return shrink === undefined ? report.commands.slice(0, 1) : [shrink];
}
