import { counted } from '../../../base/counted.ts';
import { UsageError } from '../../../base/usage-error.ts';
import { type ContractFinding, isRepeatable } from '../../../checker/contract/finding.ts';
import { Interrupted } from '../../phases/interrupted.ts';
import type { ServerOptions } from '../servers.ts';
import { FindingRepeater, REPETITIONS, type RepeatControl, type Repeated } from './repeater.ts';

/** The findings, each new one with its rate. They stand without one if the servers fail. */
export async function withRates(
  findings: readonly ContractFinding[],
  where: ServerOptions,
  control: RepeatControl,
): Promise<ContractFinding[]> {
  // Without goroutine dumps, every repetition of a hang would take a minute.
  const due = findings.filter(
    (finding) =>
      !finding.isExpected && isRepeatable(finding) && (finding.kind !== 'hang' || finding.stack),
  );
  const rated = new Map<ContractFinding, ContractFinding>();
  if (due.length === 0 || control.stopping()) return [...findings];
  control.say(
    `repeating ${counted(due.length, 'finding')} ${REPETITIONS} times (Ctrl-C skips the rest)`,
  );
  try {
    await FindingRepeater.using(where, control, async (repeater) => {
      for (const finding of due) {
        if (control.stopping()) return;
        const repeated = await repeater.repeat(finding);
        control.say(describeRepeated(repeated));
        if (repeated.rate.of > 0) rated.set(finding, { ...repeated.finding, rate: repeated.rate });
      }
    });
  } catch (error) {
    if (!(error instanceof UsageError || error instanceof Interrupted)) throw error;
    control.say(`warning: the findings were not repeated: ${error.message}`);
  }
  return findings.map((finding) => rated.get(finding) ?? finding);
}

export function describeRepeated({ finding, rate, obstacle }: Repeated): string {
  if (obstacle !== undefined) return `not repeated  ${finding.signature}: ${obstacle}`;
  return `${`${rate.failed} of ${rate.of}`.padStart(12)}  ${finding.signature}`;
}
