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
 * The audit only reads, so it does not change a trace. Operators use `MemoryAudit`.
 */

import { cached } from '../../../base/cached.ts';
import { guardMethods } from '../../../rules/guard.ts';
import type { StatementViolation } from '../../../rules/statement-violation.ts';
import {
  type AuditedOperator,
  type AuditedSession,
  type AuditedStatement,
  type AuditPoint,
  HOLDERS,
  type Holder,
  type MemoryAction,
  type StatementWatch,
  type Tracker,
} from '../../tidb/index.ts';
import { ActionAudit } from './action-audit.ts';
import type { MemoryAuditLog } from './memory-audit-log.ts';
import { sessionProblem } from './session-audit.ts';
import { attachmentProblem, isPowerOfTwo, ownBytes, totalProblem } from './tracker-tree.ts';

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
export class StatementAudit implements StatementWatch {
  static {
    guardMethods(StatementAudit, ({ log }, error) => log.guard.caught(error));
  }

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
    this.actions = new ActionAudit(statement, session, this, log);
  }

  started(root: Tracker): void {
    this.root = root;
    this.actions.started(this.session.hasRoot ? this.session.tracker : root);
  }

  opened(operator: AuditedOperator): void {
    this.operators[operator.id] = operator;
    for (const holding of operator.holds) this.log.opened(holding);
  }

  notCompared(): void {
    this.log.collector.skipped['quota.audit.held']++;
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
        rule: 'quota.audit.held',
        text: `${holds}, but had reported ${reported} bytes`,
        expected: `${held} bytes in the tracker of ${name}`,
        observed: `${reported} bytes`,
      });
    }
    if (!isPowerOfTwo(++this.comparisons)) return;
    if (this.root !== undefined) this.report(totalProblem(this.root, 'the statement'));
    if (this.session.hasRoot) this.report(totalProblem(this.session.tracker, 'the session'));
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
      this.report({
        rule: 'quota.audit.chain',
        text: `${this.nameOf(tracker)} ${wrong.observed}`,
        ...wrong,
      });
    }
    if (!isRequested) return;
    this.log.collector.examined['quota.audit.spill']++;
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
    this.log.collector.examined['quota.audit.spill']++;
    this.accountOf(tracker).owesSpill = false;
    if (rowsLeft > 0) this.failedToSpill(tracker, `kept ${rowsLeft} rows in memory after a spill`);
  }

  emptied(tracker: Tracker, isArmed: boolean): void {
    this.log.collector.examined['quota.audit.spill']++;
    if (isArmed) return;
    this.report({
      rule: 'quota.audit.spill',
      text: `${this.nameOf(tracker)} was emptied for new rows, but could not spill again`,
      expected: 'the spill action of an emptied container is reset',
    });
  }

  beganPass(tracker: Tracker, action: MemoryAction): void {
    this.log.collector.examined['quota.audit.spill']++;
    if (!action.isActive) return;
    this.report({
      rule: 'quota.audit.spill',
      text: `${this.nameOf(tracker)} was still in spill mode when it read back its spilled rows`,
      expected: 'a spill ends with the pass in which it was requested',
    });
  }

  ended(hasFailed: boolean): void {
    if (this.root !== undefined) this.actions.ended(hasFailed);
    this.log.collector.examined['quota.audit.session']++;
    this.report(sessionProblem(this.session, this.root, this.log.statements));
    this.isOver = true;
    // An idle session keeps its last statement.
    this.accounts = undefined;
  }

  report(problem: StatementViolation | undefined): void {
    if (problem === undefined || this.isOver) return;
    this.isOver = true;
    this.log.failed(this.statement, problem);
  }

  private failedToSpill(tracker: Tracker, observed: string): void {
    const expected = 'a requested spill starts at the next chunk, and frees the rows';
    this.report({
      rule: 'quota.audit.spill',
      text: `${this.nameOf(tracker)} ${observed}`,
      expected,
      observed,
    });
  }

  private checkAttached(holder: Holder, tracker: Tracker): void {
    const { session, statement, root } = this;
    const { node } = session;
    const ancestors =
      holder === 'file'
        ? [statement.disk, session.disk, node.storage.tracker]
        : [holder === 'write-buffer' ? session.tracker : root, session.tracker, node.tracker];
    this.log.collector.examined['quota.audit.tree']++;
    this.report(attachmentProblem(tracker, ancestors, () => this.nameOf(tracker)));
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
