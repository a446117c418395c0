import type { Evidence } from '../../cluster/shared/evidence.ts';
import type { Findings } from '../check.ts';
import type { StatementName } from './quota-evidence.ts';

/** The parts of the quota checks that cover several rules. */
export const QUOTA_SUB_RULES = {
  'quota.order.no-action': 'an action is in effect whenever a statement allocates above its quota',
  'quota.order.after-cancel': 'a cancelled statement is not throttled or spilled again',
  'quota.order.rate-limit':
    'the rate limit throttles only active readers, and delegates at their last token',
  'quota.order.cancel-last': 'a statement is cancelled only after the milder actions were tried',
  'quota.no-leak.resources': 'a finished statement leaves no file, request or token',
  'quota.no-leak.spill': 'rows are spilled only while a spill action is in effect',
  'quota.audit.held': 'the bytes that an operator tracks are the bytes that it holds',
  'quota.audit.tree': 'every tracker is attached, and each total is the sum of its parts',
  'quota.audit.chain': 'a statement has its own quota and all its actions, the mildest first',
  'quota.audit.trigger': 'every allocation at a limit, or after a kill signal, runs the actions',
  'quota.audit.spill': 'a spill is requested once, starts at the next chunk, and frees the rows',
  'quota.audit.session': 'no tracker, byte or kill signal is left for the next statement',
  'quota.server-limit.reaction': 'a node above its memory limit kills a session within 1 s',
  'quota.server-limit.victim': 'the victim is the largest eligible session, one at a time',
  'quota.server-limit.kill': 'a killed session stops growing and receives the right error',
} as const;

/** A rule that a statement violated. */
export interface Problem extends Pick<Evidence, 'expected'> {
  /** A clause about the statement. */
  readonly text: string;
  /** Absent: the text. */
  readonly observed?: string;
  readonly subRule?: keyof typeof QUOTA_SUB_RULES;
}

/** Reports a problem with a statement, if there is one. Without an end, its SQL is unknown. */
export function blame(
  findings: Findings,
  { node, connection, beganUs, sql }: StatementName & { readonly sql?: string },
  atUs: number,
  problem: Problem | undefined,
): void {
  if (problem === undefined) return;
  const { text, observed = text, ...facts } = problem;
  findings.add(atUs, () => ({
    cause: `${node}, connection ${connection}: ${text}`,
    evidence: {
      kind: 'cause',
      component: 'memory',
      ...facts,
      observed,
      nodes: [node],
      ...(sql !== undefined && { statement: { sql, node, connection, beganUs } }),
    },
  }));
}
