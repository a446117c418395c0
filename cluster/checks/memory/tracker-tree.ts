/** Rules of the tracker tree, on which it depends that an operator's bytes reach the quota. */

import type { StatementViolation } from '../../../rules/statement-violation.ts';
import type { Tracker } from '../../tidb/index.ts';

/** The bytes of a tracker that are not those of its children. */
export function ownBytes({ consumed, children }: Tracker): number {
  let own = consumed;
  for (const child of children) own -= child.consumed;
  return own;
}

/** The tracker of a statement, a session or a node holds nothing itself. */
export function totalProblem(tracker: Tracker, name: string): StatementViolation | undefined {
  const own = ownBytes(tracker);
  if (own === 0) return undefined;
  const parts = tracker.consumed - own;
  return {
    rule: 'quota.audit.tree',
    text: `the tracker of ${name} counted ${tracker.consumed} bytes, but its children ${parts}`,
    expected: `${parts} bytes, the sum of its children`,
    observed: `${tracker.consumed} bytes`,
  };
}

/**
 * A tracker is a descendant of those of its statement, its session and its node.
 *
 * @param ancestors innermost first; the same tracker may stand for several levels
 */
export function attachmentProblem(
  tracker: Tracker,
  ancestors: readonly (Tracker | undefined)[],
  name: () => string,
): StatementViolation | undefined {
  let found = 0;
  // A recent tracker is at the end of its parent's children, of which there can be many.
  for (let at = tracker; at.parent && at.parent.children.lastIndexOf(at) >= 0; at = at.parent) {
    while (ancestors[found] === at.parent) found++;
  }
  if (found === ancestors.length) return undefined;
  const observed = `not attached below the ${LEVELS[found]}'s`;
  return {
    rule: 'quota.audit.tree',
    text: `a tracker of ${name()}, with ${tracker.consumed} bytes, was ${observed}`,
    expected: 'a tracker below those of the statement, the session and the node',
    observed,
  };
}

const LEVELS = ['statement', 'session', 'node'];

/** A check that takes linear time runs at these counts only, so that its total is linear too. */
export function isPowerOfTwo(count: number): boolean {
  return (count & (count - 1)) === 0;
}
