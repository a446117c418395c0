/**
 * # The memory audit
 *
 * The quota checks judge what the trackers report. The audit checks the trackers themselves. At its
 * audit points, an operator recomputes the bytes that it holds from its data structures, and
 * `compare` requires exactly that amount in its tracker. A missing charge and a release that is
 * early, repeated or forgotten all show as a difference. Every plan operator has to declare what it
 * holds (`Plan.holds`, `holders.ts`).
 *
 * `tracker-tree.ts` checks that the bytes reach the quota, `action-audit.ts` that exceeding it has
 * the right consequences, and `session-audit.ts` that nothing outlives the statement.
 *
 * The audit only reads, so it does not change a trace. Operators use `audit-points.ts`.
 */

import { cached } from '../../../shared/cached.ts';
import type { MemoryAction } from '../actions/action.ts';
import type { Tracker } from '../tracker.ts';
import { ActionAudit } from './action-audit.ts';
import type { AuditViolation, MemoryAuditLog } from './audit-log.ts';
import type { AuditedOperator, AuditPoint, MemoryAudit } from './audit-points.ts';
import type { AuditedSession, AuditedStatement } from './audited-state.ts';
import { HOLDERS, type Holder } from './holders.ts';
import { sessionViolation } from './session-audit.ts';
import { attachmentViolation, isPowerOfTwo, ownBytes, totalViolation } from './tracker-tree.ts';

/** The audit's record of one tracker or loop. */
class Account {
  /** The holder and its bytes at the last comparison. */
  last: { readonly holder: Holder; readonly held: number } | undefined = undefined;
  /** Calls of `isDue`. */
  visits = 0;
  /** It has taken input although a spill had been requested, and has not spilled since. */
  owesSpill = false;
}

/** The audit of one statement. */
export class StatementAudit implements MemoryAudit {
  readonly actions: ActionAudit;
  private readonly operators: AuditedOperator[] = [];
  private accounts: Map<object, Account> | undefined = undefined;
  private root: Tracker | undefined = undefined;
  private comparisons = 0;
  /** Set by the first failure, of which later ones are consequences, and by the end. */
  private isOver = false;

  constructor(
    private readonly statement: AuditedStatement,
    private readonly session: AuditedSession,
    private readonly log: MemoryAuditLog,
  ) {
    this.actions = new ActionAudit(statement, session, this);
  }

  /** The statement has created its root tracker, and set up its quota. */
  started(root: Tracker): void {
    this.root = root;
    this.actions.started(this.session.hasRoot ? this.session.tracker : root);
  }

  opened(operator: AuditedOperator): void {
    this.operators[operator.id] = operator;
    for (const holding of operator.holds) this.log.opened(holding);
  }

  compare(holder: Holder, tracker: Tracker, held: number, point: AuditPoint): void {
    if (this.isOver) return;
    this.log.compared(holder);
    const account = this.accountOf(tracker);
    if (account.last === undefined) this.checkAttached(holder, tracker);
    account.last = { holder, held };
    const reported = ownBytes(tracker);
    if (reported !== held) {
      const name = this.nameOf(tracker);
      const holds = `${name} held ${held} bytes for ${HOLDERS[holder]} ${point}`;
      this.report({
        rule: 'held',
        text: `${holds}, but had reported ${reported} bytes`,
        expected: `${held} bytes in the tracker of ${name}`,
        observed: `${reported} bytes`,
      });
    }
    if (!isPowerOfTwo(++this.comparisons)) return;
    if (this.root !== undefined) this.report(totalViolation(this.root, 'the statement'));
    if (this.session.hasRoot) this.report(totalViolation(this.session.tracker, 'the session'));
    this.actions.checkChains();
  }

  compareAgain(tracker: Tracker, point: AuditPoint): void {
    const { last } = this.accountOf(tracker);
    if (last === undefined || this.isOver) return;
    this.checkAttached(last.holder, tracker);
    this.compare(last.holder, tracker, last.held, point);
  }

  isDue(loop: object): boolean {
    return isPowerOfTwo(++this.accountOf(loop).visits);
  }

  accepted(tracker: Tracker, action: MemoryAction | undefined, isRequested: boolean): void {
    if (this.isOver) return;
    const wrong = this.actions.registrationProblem(action);
    if (wrong !== undefined) {
      this.report({ rule: 'chain', text: `${this.nameOf(tracker)} ${wrong.observed}`, ...wrong });
    }
    if (!isRequested) return;
    const account = this.accountOf(tracker);
    if (account.owesSpill)
      this.failedToSpill(tracker, 'kept taking input after a request to spill');
    account.owesSpill = true;
  }

  requested(action: MemoryAction, isPending: boolean): void {
    if (isPending) this.actions.requestedTwice(action);
    else this.actions.requested(action);
  }

  spilled(tracker: Tracker, rowsLeft: number): void {
    this.accountOf(tracker).owesSpill = false;
    if (rowsLeft > 0) this.failedToSpill(tracker, `kept ${rowsLeft} rows in memory after a spill`);
  }

  /** The session has ended the statement, and is ready for its next one. */
  ended(hasFailed: boolean): void {
    if (this.root !== undefined) this.actions.ended(hasFailed);
    this.report(sessionViolation(this.session, this.root, this.log.audited));
    this.isOver = true;
    // An idle session keeps its last statement.
    this.accounts = undefined;
  }

  report(violation: AuditViolation | undefined): void {
    if (violation === undefined || this.isOver) return;
    this.isOver = true;
    this.log.failed({ ...violation, ...this.statement.now, sql: this.statement.sql });
  }

  private failedToSpill(tracker: Tracker, observed: string): void {
    const expected = 'a requested spill starts at the next chunk, and frees the rows';
    this.report({ rule: 'spill', text: `${this.nameOf(tracker)} ${observed}`, expected, observed });
  }

  private checkAttached(holder: Holder, tracker: Tracker): void {
    const { session, statement, root } = this;
    const { node } = session;
    const ancestors =
      holder === 'file'
        ? [statement.disk, session.disk, node.storage.tracker]
        : [holder === 'write-buffer' ? session.tracker : root, session.tracker, node.tracker];
    this.report(attachmentViolation(tracker, ancestors, () => this.nameOf(tracker)));
  }

  private accountOf(owner: object): Account {
    this.accounts ??= new Map();
    return cached(this.accounts, owner, () => new Account());
  }

  /** The operator that owns a tracker, such as `HashJoin_24`. Only its own label is a plan id. */
  private nameOf(tracker: Tracker): string {
    let own: Tracker | undefined = tracker;
    while (own !== undefined && own.label < 0) own = own.parent;
    const operator = own && this.operators[own.label];
    return operator === undefined ? 'the statement' : `${operator.name}_${operator.id}`;
  }
}
