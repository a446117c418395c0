/** The calls with which a statement submits to the memory audit (`cluster/checks/memory/`). */
import type { ActionName, MemoryAction } from '../actions/action.ts';
import type { Tracker } from '../tracker.ts';
import type { MemoryAudit } from './audit-points.ts';
import type { AuditedSession, AuditedStatement } from './audited-state.ts';

export interface StatementWatcher {
  begin(statement: AuditedStatement, session: AuditedSession): StatementWatch;
  /** A statement has reached its quota for the first time. */
  breach(statement: AuditedStatement): GrowthWatch;
}

export interface GrowthWatch {
  /** The tracker with the quota has grown. */
  grew(consumed: number): void;
  /** A task is about to run the actions, or to be stopped by a kill signal. */
  triggered(): void;
  ended(hasFailed: boolean): void;
}

export interface StatementWatch extends MemoryAudit {
  readonly actions: GrowthWatch & {
    added(action: MemoryAction): void;
    acted(action: ActionName): void;
  };
  /** The statement has created its root tracker, and set up its quota. */
  started(root: Tracker): void;
  /** The session has ended the statement, and is ready for its next one. */
  ended(hasFailed: boolean): void;
}
