/** A step of a plan that runs a nemesis for a span of time, instead of naming each fault. */
import type { PlannedFault, Template } from '../faults/fault.ts';
import type { Nemesis } from '../nemesis.ts';
import { makePlan, type PlanRequest } from './plan.ts';

export interface NemesisSpan {
  readonly nemesis: string;
  /** This tells it from a fault, whose `nemesis` is only a label. */
  readonly fault?: undefined;
  readonly atUs: number;
  /** Its faults are healed by then. */
  readonly untilUs: number;
}

/** A step of a plan as its author wrote it. */
export type PlanStep = Template | NemesisSpan;

export function isSpan(step: PlanStep): step is NemesisSpan {
  return step.fault === undefined;
}

export function faultsOfSpan(
  { atUs, untilUs }: NemesisSpan,
  nemesis: Nemesis,
  { topology, stream, lengthUs }: Pick<PlanRequest, 'topology' | 'stream' | 'lengthUs'>,
): readonly PlannedFault[] {
  return makePlan({
    nemeses: [nemesis],
    mode: 'round-robin',
    topology,
    startUs: atUs,
    lengthUs: Math.min(untilUs, lengthUs),
    // Two spans of one nemesis would otherwise repeat the same faults.
    stream: (label) => stream(`span/${atUs}/${label}`),
  }).faults;
}
