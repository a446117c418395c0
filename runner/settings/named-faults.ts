/** The faults that the user has named are required. The defaults and a soak's choices are not. */

import { formatFlags } from '../../base/format-command.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { findNemesis } from '../../nemesis/index.ts';
import { isSpan, type PlanStep } from '../../nemesis/plan/nemesis-span.ts';
import { forEachTarget, hasRandomNodes } from '../../nemesis/plan/templates.ts';
import { stepNameOf } from '../../nemesis/step-name.ts';
import { planUntil } from './decide-plan.ts';
import type { RunOptions } from './options.ts';
import { isOpenEnded, safetyLengthUs } from './run-length.ts';

/** Among required nemeses, this stands for the generated faults of a plan. One of them must act. */
export const WRITTEN_FAULTS = 'the plan';

export function requiredByPlan(steps: readonly PlanStep[]): string[] {
  const names = steps.flatMap((step) => {
    // The nodes that chance chooses are not known here, but such a step has a name of its own.
    if (isSpan(step) || hasRandomNodes(step)) return step.nemesis;
    return forEachTarget(step).map((fault) => stepNameOf(fault) ?? WRITTEN_FAULTS);
  });
  return [...new Set(names)];
}

/** The run times that the warning tries, in seconds. */
const RUN_TIMES = [1, 5, 10, 30, 60, 120, 300, 600, 1200, 1800, 3600, 7200, 21_600];

/** A warning if the plan already shows that a required nemesis gets no turn. */
export function missingTurnWarning(options: RunOptions): string | undefined {
  const isEndKnown = !isOpenEnded(options) || options.stopAtUs !== undefined;
  if (options.plan !== undefined || !isEndKnown) return undefined;
  const absent = withoutTurn(options);
  if (absent.length === 0) return undefined;
  const { stopAtUs: _, ...whole } = options;
  const enoughUs = RUN_TIMES.map((seconds) => seconds * SECOND_US).find(
    (runTimeUs) =>
      runTimeUs > safetyLengthUs(options) && withoutTurn({ ...whole, runTimeUs }).length === 0,
  );
  const remedy =
    enoughUs === undefined
      ? 'name other nemeses'
      : `use ${formatFlags({ 'run-time': { us: enoughUs } })}`;
  return `warning: the run has no turn for ${absent.join(', ')}, so its result will be unknown: ${remedy}`;
}

function withoutTurn(options: RunOptions): string[] {
  const required = options.requiredNemeses?.filter(findNemesis) ?? [];
  if (required.length === 0) return [];
  const lengthUs = safetyLengthUs(options);
  const begun = planUntil(options, lengthUs).faults.filter(({ atUs }) => atUs < lengthUs);
  const planned = new Set(begun.map(({ nemesis }) => nemesis));
  return required.filter((name) => !planned.has(name));
}
