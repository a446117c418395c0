import type { Violation } from '../../rules/violation.ts';
import { KnownFailures } from '../failures/novelty.ts';
import { worstFailureFirst } from '../failures/rank.ts';
import type { ComparedFailure } from '../model/comparison.ts';
import type { FailureGroup } from '../model/failure-group.ts';

/** The failures of a run or a soak. */
export interface FailuresOfResult {
  /** The worst first. */
  readonly failures: readonly Pick<
    FailureGroup,
    'harms' | 'violations' | 'check' | 'cause' | 'count'
  >[];
  /** A failure that the configuration has begun to expect has not disappeared. */
  readonly expected: readonly Violation[];
}

/**
 * A failure has appeared if a soak would call it new, and has disappeared with its cause.
 *
 * @param whyNotShown why B could not have shown these violations of A, if it could not
 */
export function compareFailures(
  a: FailuresOfResult,
  b: FailuresOfResult,
  whyNotShown: (violations: readonly Violation[]) => string | undefined = () => undefined,
): ComparedFailure[] {
  const [inA, inB, failingInB] = [seenIn(a), seenIn(b), seenIn({ ...b, expected: [] })];
  // Another defect can have the signature of a known one, so accepting that has not shown it.
  const unknownInA = seenIn({ ...a, expected: a.expected.filter((one) => !one.isKnownDefect) });
  const wasSeen = ({ violations }: Failure): boolean =>
    (violations[0]?.isKnownDefect ? inA : unknownInA).mayInclude(violations);
  const onlyInA = (one: Failure): ComparedFailure => {
    const reason = whyNotShown(one.violations);
    return reason ? { ...compared(one, 'undecided'), reason } : compared(one, 'disappeared');
  };
  const all = [
    ...b.failures.map((one) => compared(one, wasSeen(one) ? 'remains' : 'appeared')),
    ...a.failures
      .filter((one) => !hasCause(failingInB, one))
      .map((one) => (hasCause(inB, one) ? compared(one, 'remains') : onlyInA(one))),
  ];
  return all.sort((x, y) => worstFailureFirst(rankedAs(x), rankedAs(y)));
}

type Failure = FailuresOfResult['failures'][number];
type Seen = KnownFailures<{ readonly startedAt: string }>;

/** Not every replay finds a cause, so a traced one is gone only with all its symptoms. */
function hasCause(known: Seen, { violations }: Failure): boolean {
  const signs = violations[0]?.isTraced ? violations : violations.slice(0, 1);
  return signs.some((one) => known.mayIncludeCause(one));
}

function compared(failure: Failure, change: ComparedFailure['change']): ComparedFailure {
  const { harms, check, cause, count } = failure;
  return { change, harms, check, cause, count };
}

/** Here a failure is known if the first result had it, whatever other soaks of its store had. */
function rankedAs({
  harms,
  count,
  change,
}: ComparedFailure): Parameters<typeof worstFailureFirst>[0] {
  return { harms, count, ...(change !== 'appeared' && { knownSince: change }) };
}

function seenIn({ failures, expected }: FailuresOfResult): Seen {
  const known: Seen = new KnownFailures();
  const groups = [...failures.map(({ violations }) => violations), ...expected.map((one) => [one])];
  for (const violations of groups) known.add(violations, { startedAt: '' });
  return known;
}
