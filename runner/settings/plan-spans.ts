/** The steps of a plan that name a nemesis instead of a fault. */
import { formatCommand } from '../../base/format-command.ts';
import { UsageError } from '../../base/usage-error.ts';
import { APPLICATION_NEMESES } from '../../nemesis/application.ts';
import type { PlannedFault } from '../../nemesis/faults/fault.ts';
import { ANY_SIZE } from '../../nemesis/faults/targets.ts';
import { ALL_NEMESES, findNemesis } from '../../nemesis/index.ts';
import { faultsOfSpan, type NemesisSpan } from '../../nemesis/plan/nemesis-span.ts';
import { type PlanRequest, PlanTooLarge } from '../../nemesis/plan/plan.ts';
import { unknownName } from './suggest.ts';
import { TOO_MANY, type WrittenPlan } from './written-plan.ts';

type Occasion = Pick<PlanRequest, 'topology' | 'stream' | 'lengthUs'>;
type Refuse = (key: string, message: string) => UsageError;

const ONLY_OF_FAULTS = ['target', 'parameters', 'every', 'after', 'during'] as const;

/** The spans, and their faults in one run. Throws a `UsageError` with the line of a problem. */
export function readSpans(
  { file, steps: written, locate }: WrittenPlan,
  occasion: Occasion,
  hasSeed: boolean,
): { readonly steps: NemesisSpan[]; readonly faults: PlannedFault[] } {
  const steps: NemesisSpan[] = [];
  const faults = written.flatMap((step, index) => {
    if (step.fault !== undefined || step.nemesis === undefined) return [];
    const refuse: Refuse = (key, message) => new UsageError(locate([index, key], message));
    const extra = ONLY_OF_FAULTS.find((key) => step[key] !== undefined);
    if (extra !== undefined)
      throw refuse(extra, 'a nemesis chooses this itself: remove it, or add "fault"');
    if (!hasSeed || occasion.topology === ANY_SIZE) {
      const command = formatCommand('plan', [], { plan: file });
      throw refuse('nemesis', `its faults cannot be chosen here: use the output of ${command}`);
    }
    const { nemesis, at: atUs = step.atUs ?? 0, until: untilUs = step.untilUs ?? 0 } = step;
    const span = { nemesis, atUs, untilUs };
    checkTimes(span, steps, occasion.lengthUs, refuse);
    steps.push(span);
    return checkedFaults(span, occasion, refuse);
  });
  return { steps, faults };
}

function checkTimes(
  { nemesis, atUs, untilUs }: NemesisSpan,
  earlier: readonly NemesisSpan[],
  lengthUs: number,
  refuse: Refuse,
): void {
  if (untilUs <= atUs) throw refuse('until', 'expected a time later than "at"');
  if (atUs >= lengthUs) throw refuse('at', 'the nemesis begins after the run time is over');
  if (earlier.some((one) => one.nemesis === nemesis && one.atUs < untilUs && atUs < one.untilUs))
    throw refuse('at', `another step runs ${nemesis} at the same time: join the two`);
}

function checkedFaults(
  span: NemesisSpan,
  occasion: Occasion,
  refuse: Refuse,
): readonly PlannedFault[] {
  const nemesis = findNemesis(span.nemesis);
  if (nemesis === undefined) {
    const names = ALL_NEMESES.map(({ name }) => name);
    throw refuse('nemesis', unknownName('nemesis', span.nemesis, names).message);
  }
  const { nodes, instances } = occasion.topology;
  const { name, leastPd = 0 } = nemesis;
  const members = nodes.filter(({ kind }) => kind === 'pd').length;
  if (members < leastPd)
    throw refuse('nemesis', `${name} needs ${leastPd} PD members, got ${members}`);
  if (instances === undefined && APPLICATION_NEMESES.some((one) => one.name === name))
    throw refuse('nemesis', `${name} needs an application: name a case made by defineApp`);
  try {
    return faultsOfSpan(span, nemesis, occasion);
  } catch (error) {
    throw error instanceof PlanTooLarge ? refuse('until', `${TOO_MANY}: end it sooner`) : error;
  }
}
