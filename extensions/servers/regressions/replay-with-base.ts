/** `replay` decides the findings that the time of a run with `--base` has left unconfirmed. */
import { SECOND_US } from '../../../base/time-units.ts';
import { UsageError } from '../../../base/usage-error.ts';
import { isRepeatable } from '../../../checker/contract/scenario-sql.ts';
import { LongWork } from '../../../commands/shared/long-work.ts';
import type { SavedFindings } from '../../../commands/shared/saved-findings.ts';
import type { Label } from '../../../rules/label.ts';
import { Interrupted } from '../../../runner/phases/interrupted.ts';
import type { OutputFlags } from '../../../runner/request/common-flags.ts';
import { warn } from '../../../runner/run/warn.ts';
import { replayFindings } from '../findings/index.ts';
import { labelByScripts } from './by-script.ts';
import { usingPairs } from './sides.ts';

const TIME_PER_FINDING_US = 120 * SECOND_US;

export const replayWithBase: typeof replayFindings = async (saved, flags) =>
  replayFindings(saved, flags, flags.expectFixed ? undefined : () => decideOpen(saved, flags));

/** Resolves to the new labels, by the names of their findings. */
async function decideOpen(
  { findings, where }: SavedFindings,
  flags: OutputFlags,
): Promise<Map<string, Label>> {
  const labels = new Map<string, Label>();
  const open = findings.filter(
    (one) => isRepeatable(one) && (one.label ? one.label.name === 'unconfirmed' : !one.isExpected),
  );
  if (where.base === undefined || open.length === 0) return labels;
  const work = new LongWork(flags, () => ({
    parts: ['comparing with the base'],
    done: labels.size / open.length,
  }));
  const control = { say: work.say, stopping: () => work.stop.aborted };
  const nowUs = (): number => performance.now() * 1000;
  try {
    await usingPairs(1, where, control, (pairs) =>
      labelByScripts(
        open.map((finding) => [finding]),
        {
          ...control,
          pairs,
          nowUs,
          untilUs: nowUs() + open.length * TIME_PER_FINDING_US,
          labelled: ({ name, label }) => labels.set(name, label),
        },
      ),
    );
  } catch (error) {
    if (error instanceof UsageError) warn(`not compared with the base: ${error.message}`);
    else if (!(error instanceof Interrupted)) throw error;
  } finally {
    work.end();
  }
  return labels;
}
