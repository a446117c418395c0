/** Rules for the state that a statement leaves to the next one of its session. */

import type { Tracker } from '../tracker.ts';
import type { AuditViolation } from './audit-log.ts';
import type { AuditedNode, AuditedSession } from './audited-state.ts';
import { totalViolation } from './tracker-tree.ts';

/** The node is checked after one statement in this many, because that visits all its sessions. */
const NODE_INTERVAL = 32;

/**
 * @param root the tracker of the statement that has ended, if it had one
 * @param serial numbers the audited statements
 */
export function sessionViolation(
  session: AuditedSession,
  root: Tracker | undefined,
  serial: number,
): AuditViolation | undefined {
  const observed = leftover(session, root);
  if (observed === undefined) {
    return serial % NODE_INTERVAL === 0 ? nodeViolation(session) : undefined;
  }
  const expected = "only the transaction's write buffer outlives a statement";
  return { rule: 'session', text: `after the statement, ${observed}`, expected, observed };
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

function nodeViolation({ node, hasRoot }: AuditedSession): AuditViolation | undefined {
  return (
    totalViolation(node.tracker, 'the node') ??
    totalViolation(node.storage.tracker, 'the temporary storage') ??
    (hasRoot ? closedSessionViolation(node) : undefined)
  );
}

function closedSessionViolation({ tracker, sessions }: AuditedNode): AuditViolation | undefined {
  if (tracker.children.length === sessions.size) return undefined;
  const observed = `${tracker.children.length} session trackers`;
  return {
    rule: 'session',
    text: `the node had ${sessions.size} sessions, but ${observed}`,
    expected: `${sessions.size} session trackers`,
    observed,
  };
}
