/** The commands with which the result of a soak ends. */
import { dirname, join, resolve } from 'node:path';
import { formatCommand } from '../../base/format-command.ts';
import { ifPossible } from '../../base/if-possible.ts';
import type { FailureGroup } from '../../reports/model/failure-group.ts';
import { describeEarlierSeeds } from '../../reports/summary/run-warnings.ts';
import { findRun } from '../../runner/soak/results-folder/find-run.ts';
import { canReplay } from '../../runner/soak/summary/failure-links.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';

/**
 * Repeats the seed with the worst harm, and resumes an incomplete soak.
 *
 * @param defaultOut absent for a text that is read later, when another run may have that seed
 */
export function nextCommands(report: SoakReport, defaultOut?: string): string[] {
  const [worst] = report.failures;
  const resume = resumeCommand(report);
  const next = resume === '' ? [] : [`resume: ${resume}`];
  if (worst === undefined || report.verdict === 'valid') return next;
  return [repeatLine(report, worst, defaultOut), ...next];
}

/** Empty in CI, whose runner is gone by the time its output is read. */
export function resumeCommand({ resume }: SoakReport): string {
  const { CI } = process.env;
  return CI && CI !== 'false' ? '' : resume;
}

function repeatLine(report: SoakReport, group: FailureGroup, defaultOut?: string): string {
  const { smallest, command, seeds, earlierSeeds, harms } = group;
  const [first = ''] = seeds;
  const { seed = first, runDir = seed === first ? group.runDir : '' } = harms[0] ?? {};
  if (smallest && seed === first) return `run seed ${seed}, shrunk: ${smallest.command}`;
  const replay = runDir && replayOf(report, seed, join(report.folder, runDir), defaultOut);
  if (replay) return `run seed ${seed} again: ${replay}`;
  const history = earlierSeeds ? ` (${describeEarlierSeeds(earlierSeeds)})` : '';
  return `run seed ${first} again${history}: ${command}`;
}

function replayOf(
  { index }: SoakReport,
  seed: string,
  run: string,
  defaultOut: string | undefined,
): string | undefined {
  if (!canReplay(run)) return undefined;
  const isFoundIn = (out: string): boolean =>
    ifPossible(() => resolve(findRun(out, seed).path)) === resolve(run);
  if (defaultOut === undefined) return formatCommand('replay', [run]);
  if (isFoundIn(defaultOut)) return formatCommand('replay', [seed]);
  const out = dirname(index);
  return isFoundIn(out) ? formatCommand('replay', [seed], { out }) : formatCommand('replay', [run]);
}
