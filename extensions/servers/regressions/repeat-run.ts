/** Runs a seed again on one of the two builds, and keeps nothing but its violations. */

import { span } from '../../../base/virtual-time.ts';
import { compose } from '../../../checker/checker.ts';
import type { Violation } from '../../../rules/violation.ts';
import type { PhasesResult, RunState } from '../../../runner/phases/input-and-result.ts';
import type { CompareRequest } from '../../../runner/run/open-run.ts';
import { SILENT } from '../../../runner/run/progress.ts';
import { run } from '../../../runner/run/run.ts';
import { violationsOfRun } from '../../../runner/signatures/violations.ts';
import { removeOwn } from '../../../runner/store/claim/own-files.ts';
import { temporaryFolder } from '../../../runner/store/claim/temporary-folders.ts';
import type { IsEnough, SeedRepetition } from './by-seed.ts';
import { onBase, type Sides } from './sides.ts';

interface Repetition {
  readonly side: keyof Sides;
  readonly runTimeUs: number;
  readonly isEnough: IsEnough;
}

export function violationsIn({ checks, contract }: PhasesResult): Violation[] {
  return violationsOfRun({ ...compose(checks), checks, findings: contract?.findings });
}

/** Resolves to undefined if the user has interrupted it. */
export async function repeatRun(
  request: CompareRequest,
  { side, runTimeUs, isEnough }: Repetition,
): Promise<SeedRepetition | undefined> {
  const { stopAtUs: _, ...rest } = request.options;
  const options = { ...rest, runTimeUs };
  request.say(`repeating seed ${options.seed} on the ${side}, for at most ${span(runTimeUs)}`);
  let seen: readonly Violation[] = [];
  let known = 0;
  const update = (state: RunState): void => {
    if (state.violations.length > known) seen = violationsIn(state.resultSoFar());
    known = state.violations.length;
  };
  const out = temporaryFolder('repetition');
  try {
    const { summary } = await run({
      options: side === 'base' ? onBase(options) : options,
      out,
      progress: { ...SILENT, update },
      stopping: () => request.stopping() || isEnough(seen),
      isRepetition: true,
      isUnattended: true,
      isBrief: true,
      discardsValid: true,
    });
    if (request.stopping()) return undefined;
    const isComplete = summary.checks[0]?.verdict === 'valid' && summary.verdict !== 'unknown';
    return { violations: [...seen, ...(summary.violations ?? [])], isComplete };
  } finally {
    removeOwn(out);
  }
}
