import type { ContractFinding } from '../../checker/contract/finding.ts';
import { oneLine } from '../../reports/text/terminal.ts';
import type { OutputFlags } from '../../runner/request/common-flags.ts';
import { describeRepeated } from '../../runner/servers/findings/measure-rates.ts';
import { FindingRepeater, type Repeated } from '../../runner/servers/findings/repeater.ts';
import { type ConfirmFlags, confirmPressure } from '../shared/confirm.ts';
import { LongWork } from '../shared/long-work.ts';
import type { SavedFindings } from './saved-findings.ts';

interface Outcomes<T> {
  readonly version: string;
  readonly results: readonly T[];
  readonly interrupted: boolean;
}

/** Opens the servers, and works on one finding after the other, with progress. */
export async function eachFinding<T extends Repeated>(
  { findings, where }: SavedFindings,
  flags: OutputFlags & ConfirmFlags,
  act: (repeater: FindingRepeater, finding: ContractFinding, stop: AbortSignal) => Promise<T>,
): Promise<Outcomes<T>> {
  await confirmPressure(where, flags);
  const results: T[] = [];
  const work = new LongWork(flags, () => ({
    parts: [`finding ${results.length + 1} of ${findings.length}`],
    done: results.length / findings.length,
  }));
  const { stop, say } = work;
  return FindingRepeater.using(where, { say, stopping: () => stop.aborted }, async (repeater) => {
    for (const finding of findings) {
      if (stop.aborted) break;
      const result = await act(repeater, finding, stop);
      results.push(result);
      if (findings.length > 1) say(oneLine(describeRepeated(result)));
    }
    return { version: repeater.world.version.name, results, interrupted: stop.aborted };
  }).finally(() => work.end());
}
