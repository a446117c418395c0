import type { ContractFinding } from '../../../checker/contract/finding.ts';
import { type ConfirmFlags, confirmPressure } from '../../../commands/shared/confirm.ts';
import { LongWork, type WorkState } from '../../../commands/shared/long-work.ts';
import type { SavedFindings } from '../../../commands/shared/saved-findings.ts';
import { oneLine } from '../../../reports/terminal/terminal.ts';
import type { OutputFlags } from '../../../runner/request/common-flags.ts';
import { FindingRepeater, type Repeated } from './repeater.ts';
import { describeRepeated } from './shrink-new-findings.ts';

interface Outcomes<T> {
  readonly version: string;
  readonly results: readonly T[];
  readonly interrupted: boolean;
}

/** The work on one finding. */
export interface FindingWork {
  readonly repeater: FindingRepeater;
  readonly stop: AbortSignal;
  /** Sets the function that tells how far this finding is. */
  showProgress(state: () => WorkState): void;
}

/** Opens the servers, and works on one finding after the other, with progress. */
export async function eachFinding<T extends Repeated>(
  { findings, where }: SavedFindings,
  flags: OutputFlags & ConfirmFlags,
  act: (finding: ContractFinding, work: FindingWork) => Promise<T>,
): Promise<Outcomes<T>> {
  await confirmPressure(where, flags);
  const results: T[] = [];
  let state = (): WorkState => ({ parts: ['connecting'], done: 0 });
  const work = new LongWork(flags, () => state());
  const { stop, say } = work;
  return FindingRepeater.using(where, { say, stopping: () => stop.aborted }, async (repeater) => {
    for (const [at, finding] of findings.entries()) {
      if (stop.aborted) break;
      const showProgress = (ofFinding: () => WorkState): void => {
        state = () => {
          const { parts, done } = ofFinding();
          const position = `finding ${at + 1} of ${findings.length}`;
          return { parts: [position, ...parts], done: (at + done) / findings.length };
        };
      };
      const result = await act(finding, { repeater, stop, showProgress });
      results.push(result);
      if (findings.length > 1) say(oneLine(describeRepeated(result)));
    }
    return { version: repeater.world.version.name, results, interrupted: stop.aborted };
  }).finally(() => work.end());
}
