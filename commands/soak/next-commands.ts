/** The commands that the result of a soak offers. */
import { dirname, join, resolve } from 'node:path';
import { formatCommand } from '../../base/format-command.ts';
import { ifPossible } from '../../base/if-possible.ts';
import type { FailureGroup } from '../../reports/model/failure-group.ts';
import { describeEarlierSeeds } from '../../reports/summary/run-warnings.ts';
import { formatShrunkSize } from '../../reports/text/shrink-text.ts';
import { findRun } from '../../runner/soak/results-folder/find-run.ts';
import { canReplay } from '../../runner/soak/summary/failure-links.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';

/** Empty in CI, whose runner is gone by the time its output is read. */
export function resumeCommand({ resume }: SoakReport): string {
  const { CI } = process.env;
  return CI && CI !== 'false' ? '' : resume;
}

/**
 * The shortest command that repeats the seed with the worst harm, and what a reader must know of it.
 *
 * @param defaultOut absent for a text that is read later, when another run may have that seed
 */
export function repetitionOf(
  report: SoakReport,
  group: FailureGroup,
  defaultOut?: string,
): { readonly command: string; readonly remark: string } {
  const { smallest, command, seeds, earlierSeeds, harms } = group;
  const [first = ''] = seeds;
  const { seed = first, runDir = seed === first ? group.runDir : '' } = harms[0] ?? {};
  if (smallest && seed === first)
    return { command: smallest.command, remark: `shrunk to ${formatShrunkSize(smallest)}` };
  const replay = runDir && replayOf(report, seed, join(report.folder, runDir), defaultOut);
  if (replay) return { command: replay, remark: '' };
  return { command, remark: earlierSeeds ? describeEarlierSeeds(earlierSeeds) : '' };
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
