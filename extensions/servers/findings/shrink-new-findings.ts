import { counted } from '../../../base/counted.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { UsageError } from '../../../base/usage-error.ts';
import { span } from '../../../base/virtual-time.ts';
import { capabilitiesOf } from '../../../cases/index.ts';
import type { ContractFinding } from '../../../checker/contract/finding.ts';
import { markKnownDefects } from '../../../checker/contract/known-defects.ts';
import { isRepeatable } from '../../../checker/contract/scenario-sql.ts';
import { Interrupted } from '../../../runner/phases/interrupted.ts';
import type { ServerOptions } from '../../../runner/settings/options.ts';
import { FindingRepeater, type RepeatControl, type Repeated } from './repeater.ts';
import { AFTER_BUDGET_US, shrinkFinding } from './shrink-finding.ts';

/** For the candidates of each finding. */
const BUDGET_US = 60 * SECOND_US;

/**
 * The findings of a run or a sweep, each new one reduced and with its rate. They stay as they are
 * if the servers fail.
 */
export async function shrinkNewFindings(
  given: readonly ContractFinding[],
  where: ServerOptions,
  control: RepeatControl,
): Promise<ContractFinding[]> {
  const findings = markKnownDefects(given);
  // Whoever runs a workload would wait minutes for a script of a defect that is listed already.
  const skipsKnown = where.case !== undefined && !capabilitiesOf(where.case).searchesMemory;
  const due = findings
    .filter(({ isExpected, knownDefect }) => !isExpected && !(skipsKnown && knownDefect))
    // Without goroutine dumps, every repetition of a hang would take a minute.
    .filter((finding) => isRepeatable(finding) && (finding.kind !== 'hang' || finding.stack));
  const shrunk = new Map<ContractFinding, ContractFinding>();
  if (due.length === 0 || control.stopping()) return findings;
  control.say(
    `reducing and repeating ${counted(due.length, 'finding')}, for up to ${span(BUDGET_US + AFTER_BUDGET_US)} each (Ctrl-C skips the rest)`,
  );
  try {
    await FindingRepeater.using(where, control, async (repeater) => {
      const limits = { budgetUs: BUDGET_US, stopping: () => control.stopping() };
      for (const finding of due) {
        if (control.stopping()) return;
        const repeated = await shrinkFinding(repeater, finding, limits);
        control.say(describeRepeated(repeated));
        if (repeated.rate.of > 0) shrunk.set(finding, { ...repeated.finding, rate: repeated.rate });
      }
    });
  } catch (error) {
    if (!(error instanceof UsageError || error instanceof Interrupted)) throw error;
    control.say(`warning: the findings were not repeated: ${error.message}`);
  }
  return markKnownDefects(findings.map((finding) => shrunk.get(finding) ?? finding));
}

export function describeRepeated({ finding, rate, obstacle }: Repeated): string {
  if (rate.of === 0) return `not repeated  ${finding.signature}: ${obstacle}`;
  return `${`${rate.failed} of ${rate.of}`.padStart(12)}  ${finding.signature}`;
}
