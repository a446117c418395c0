/** Rules for the state that a statement leaves to the next one of its session. */

import type { StatementViolation } from '../../../rules/statement-violation.ts';
import type { AuditedNode, AuditedSession, Tracker } from '../../tidb/index.ts';
import { totalProblem } from './tracker-tree.ts';

/** The node is checked after one statement in this many, because that visits all its sessions. */
const NODE_INTERVAL = 32;

/**
 * @param root the tracker of the statement that has ended, if it had one
 * @param serial numbers the audited statements
 */
export function sessionProblem(
  session: AuditedSession,
  root: Tracker | undefined,
  serial: number,
): StatementViolation | undefined {
  const observed = leftover(session, root);
  if (observed === undefined) {
    return serial % NODE_INTERVAL === 0 ? nodeProblem(session) : undefined;
  }
  const expected = "only the transaction's write buffer outlives a statement";
  return {
    rule: 'quota.audit.session',
    text: `after the statement, ${observed}`,
    expected,
    observed,
  };
}

function leftover(session: AuditedSession, root: Tracker | undefined): string | undefined {
  if (session.killed) return "the kill signal was still set for the session's next statement";
  if (root?.parent !== undefined) return 'its tracker was still attached';
  if (!session.hasRoot) return undefined;
  const { tracker, disk, memBuffer, settings } = session;
  const { consumed } = tracker;
  if (disk.children.length > 0) return 'its disk tracker was still attached';
  const held = memBuffer === undefined ? 0 : settings.bufferedBytes;
  if (consumed === held) return undefined;
  return `the session tracked ${consumed} bytes, but its write buffer held ${held}`;
}

function nodeProblem({ node, hasRoot }: AuditedSession): StatementViolation | undefined {
  return (
    totalProblem(node.tracker, 'the node') ??
    totalProblem(node.storage.tracker, 'the temporary storage') ??
    (hasRoot ? closedSessionProblem(node) : undefined)
  );
}

function closedSessionProblem({ tracker, sessions }: AuditedNode): StatementViolation | undefined {
  if (tracker.children.length === sessions.size) return undefined;
  const observed = `${tracker.children.length} session trackers`;
  return {
    rule: 'quota.audit.session',
    text: `the node had ${sessions.size} sessions, but ${observed}`,
    expected: `${sessions.size} session trackers`,
    observed,
  };
}
