import { say } from '../../../rules/message.ts';
import type { StatedViolation } from '../../../rules/violation.ts';

/** How a node has broken a rule. */
export interface NodeProblem {
  /** A clause about the node. */
  readonly observed: string;
  readonly expected: string;
}

export function violationAt(node: string, { observed, expected }: NodeProblem): StatedViolation {
  return {
    message: say`${{ node }}: ${observed}`,
    evidence: { kind: 'cause', expected, observed, nodes: [node] },
  };
}
