import type { Op } from '../../checker/history.ts';
import type { RetracedStep } from './retraced.ts';
import type { LogLine } from './run-report.ts';

/** The part of a history that a page embeds. */
export interface HistoryExcerpt {
  /** In the order of the history, with long values shortened. */
  readonly operations: readonly Op[];
  /** Whether the history has no others. */
  readonly isWhole: boolean;
}

/** A statement of an operation, with the response that its client got. */
export type AnsweredStatement = Pick<
  RetracedStep,
  'node' | 'atUs' | 'untilUs' | 'sql' | 'answer' | 'failed'
>;

/** What a replay in the page has seen of one operation. */
export interface ReplayedOperation {
  readonly statements: readonly AnsweredStatement[];
  /** Absent if it had none, such as an operation that could not connect. */
  readonly connection?: number;
  /** The lines that all nodes logged while it ran. */
  readonly logs: readonly LogLine[];
}
