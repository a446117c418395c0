import type { Violation } from '../../rules/violation.ts';
import { KnownCauses } from '../failures/novelty.ts';
import { worstFailureFirst } from '../failures/rank.ts';
import type { ComparedFailure } from '../model/comparison.ts';
import type { FailureGroup } from '../model/failure-group.ts';

/** The failures of a run or a soak. */
export interface FailuresOfResult {
  readonly failures: readonly Pick<
    FailureGroup,
    'harms' | 'violations' | 'check' | 'cause' | 'count'
  >[];
  /** A failure that the configuration has begun to expect has not disappeared. */
  readonly expected: readonly Violation[];
}

/** A failure has appeared if a soak would call it new. */
export function compareFailures(a: FailuresOfResult, b: FailuresOfResult): ComparedFailure[] {
  const [isInA, isInB] = [containedIn(a), containedIn(b)];
  const isFailureOfB = containedIn({ ...b, expected: [] });
  const all = [
    ...b.failures.map((one) => [one, isInA(one) ? 'remains' : 'appeared'] as const),
    ...a.failures
      .filter((one) => !isFailureOfB(one))
      .map((one) => [one, isInB(one) ? 'remains' : 'disappeared'] as const),
  ];
  return all
    .sort(([x], [y]) => worstFailureFirst(rankedAs(x), rankedAs(y)))
    .map(([{ harms, check, cause, count }, change]) => ({ change, harms, check, cause, count }));
}

type Failure = FailuresOfResult['failures'][number];

/** Whether it was known to the other soaks of its store does not matter here. */
function rankedAs({ harms, count }: Failure): Pick<Failure, 'harms' | 'count'> {
  return { harms, count };
}

function containedIn({ failures, expected }: FailuresOfResult): (failure: Failure) => boolean {
  const known = new KnownCauses<{ readonly startedAt: string }>();
  known.add([...failures.flatMap(({ violations }) => violations), ...expected], { startedAt: '' });
  return ({ violations: [cause] }) => cause !== undefined && known.mayInclude(cause);
}
