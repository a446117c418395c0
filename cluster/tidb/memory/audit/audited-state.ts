/** The parts of a statement, its session and its node that the audit reads. */
import type { DuringStatement } from '../observer.ts';
import type { Tracker } from '../tracker.ts';

export interface AuditedStatement {
  readonly now: DuringStatement;
  readonly sql: string;
  readonly quota: number;
  readonly disk: Tracker;
}

export interface AuditedNode {
  readonly tracker: Tracker;
  readonly storage: { readonly tracker: Tracker };
  readonly sessions: ReadonlySet<unknown>;
}

export interface AuditedSession {
  readonly node: AuditedNode;
  readonly hasRoot: boolean;
  readonly tracker: Tracker;
  readonly disk: Tracker;
  readonly memBuffer: Tracker | undefined;
  readonly killed: boolean;
  readonly settings: {
    readonly oomAction: 'cancel' | 'log';
    readonly spillAllowed: boolean;
    readonly bufferedBytes: number;
  };
}
