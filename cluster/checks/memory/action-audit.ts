import type { RuleId } from '../../../rules/catalogue/index.ts';
import { guardMethods } from '../../../rules/guard.ts';
import type { StatementViolation } from '../../../rules/statement-violation.ts';
import {
  type ActionName,
  type AuditedSession,
  type AuditedStatement,
  LogOnExceed,
  type MemoryAction,
  PanicOnExceed,
  type Tracker,
} from '../../tidb/index.ts';
import type { MemoryAuditLog } from './memory-audit-log.ts';
import { isPowerOfTwo } from './tracker-tree.ts';

interface Problem {
  readonly expected: string;
  readonly observed: string;
}

/** The soft limit as a fraction of the quota. Stated again, so that the tracker's is checked. */
const SOFT_LIMIT_RATIO = 0.8;
/** A single statement with that hint after its first word, and nowhere else. */
const ONLY_HINT =
  /^(?:SELECT|INSERT|REPLACE|UPDATE|DELETE) \/\*\+ MEMORY_QUOTA\((\d+) MB\) \*\/(?!.*(?:;|QUOTA))/is;

/** Well above the number of operators that can spill in one statement. */
const MAX_FUTILE_REQUESTS = 64;

/**
 * Audits the quota and the actions of one statement. The checks of `checker/quota/` see only the
 * actions that ran or are in a chain, so they cannot miss one that was lost or never triggered.
 */
export class ActionAudit {
  static {
    guardMethods(ActionAudit, ({ log }, error) => log.guard.caught(error));
  }

  /** The tracker with the quota: the session's or, until v6.3, the statement's. */
  private limited: Tracker | undefined = undefined;
  /** The action that logs or cancels. */
  private last: MemoryAction | undefined = undefined;
  /** The actions that operators have registered. */
  private registered: Set<MemoryAction> | undefined = undefined;
  private hasSoftAction = false;
  private couldSpill = false;
  private hasLogged = false;
  /** Requests for a spill that could not end the breach, each after the statement had grown. */
  private futileRequests = 0;
  /** The most bytes that one of those spills would have left. */
  private unspillable = 0;
  /** Consumption after an allocation that has yet to trigger the actions. */
  private untriggeredAt: number | undefined = undefined;
  /** The most bytes that `grew` has reported. */
  private seenPeak = 0;

  constructor(
    private readonly statement: AuditedStatement,
    private readonly session: AuditedSession,
    private readonly audit: { report(problem: StatementViolation): void },
    private readonly log: MemoryAuditLog,
  ) {}

  /** A statement starts with one action, which `tidb_mem_oom_action` selects. */
  started(limited: Tracker): void {
    const { oomAction, spillAllowed } = this.session.settings;
    this.checkHint();
    this.limited = limited;
    this.seenPeak = limited.maxConsumed;
    this.couldSpill = spillAllowed;
    this.last = limited.chainHead('hard');
    if (this.last instanceof (oomAction === 'cancel' ? PanicOnExceed : LogOnExceed)) return;
    this.fail('quota.audit.chain', {
      expected: `a new chain of the quota, with only the action "${oomAction}"`,
      observed: `a statement began with ${nameOf(this.last)} on its quota, not "${oomAction}"`,
    });
  }

  added(action: MemoryAction): void {
    this.registered ??= new Set();
    this.registered.add(action);
    if (action.limit === 'soft') this.hasSoftAction = true;
    if (isPowerOfTwo(this.registered.size)) this.checkChains();
  }

  /** An operator that can spill has a live action exactly if spilling is allowed. */
  registrationProblem(action: MemoryAction | undefined): Problem | undefined {
    const { couldSpill } = this;
    const isLive = action?.finished === false && this.registered?.has(action) === true;
    // The variable is global, so it can change while the statement runs.
    if (isLive === couldSpill || couldSpill !== this.session.settings.spillAllowed)
      return undefined;
    return couldSpill
      ? { expected: 'a registered spill action', observed: 'held rows without a spill action' }
      : { expected: 'no spill action', observed: 'had a spill action although spilling is off' };
  }

  /** The chains hold the statement's live actions and no others, the mildest first. */
  checkChains(): void {
    const { limited, statement } = this;
    if (limited === undefined) return;
    this.log.collector.examined['quota.audit.chain']++;
    if (limited.limit !== statement.quota) {
      this.fail('quota.audit.chain', {
        expected: `a limit of ${statement.quota} bytes`,
        observed: `its quota was ${statement.quota} bytes, but its tracker's ${limited.limit}`,
      });
    }
    const observed = this.chainProblem(limited);
    const expected = "the statement's own actions, once each: rate limits, spills, log or cancel";
    if (observed !== undefined) this.fail('quota.audit.chain', { expected, observed });
  }

  /** The tracker with the quota has grown. */
  grew(consumed: number): void {
    this.checkTriggered();
    if (consumed > this.seenPeak) this.seenPeak = consumed;
    const { quota } = this.statement;
    // `overshoot-audit.ts` covers the quota itself.
    if (quota > 0 && consumed >= quota) return;
    const isAtSoftLimit =
      this.hasSoftAction && quota > 0 && consumed >= Math.trunc(SOFT_LIMIT_RATIO * quota);
    if (!isAtSoftLimit && !this.session.killed) return;
    this.log.collector.examined['quota.audit.trigger']++;
    this.untriggeredAt = consumed;
  }

  /** A task is about to run the actions, or to be stopped by a kill signal. */
  triggered(): void {
    this.untriggeredAt = undefined;
  }

  acted(action: ActionName): void {
    if (action !== 'log') return;
    const observed = 'the log action ran twice';
    if (this.hasLogged)
      this.fail('quota.audit.trigger', { expected: 'one log line per statement', observed });
    this.hasLogged = true;
  }

  /** Spills that are each in order may still keep the quota from ever being enforced. */
  requested(action: MemoryAction): void {
    const { limited } = this;
    const { quota } = this.statement;
    if (limited === undefined || quota <= 0) return;
    const freed = action.untried(limited)?.bytes;
    const left = freed === undefined ? 0 : limited.consumed - freed;
    if (left < quota) {
      this.futileRequests = 0;
      this.unspillable = 0;
    }
    // A statement that spills again and again at the same size is slow, but bounded.
    if (left < quota || left <= this.unspillable) return;
    this.unspillable = left;
    if (++this.futileRequests <= MAX_FUTILE_REQUESTS) return;
    this.fail('quota.audit.spill', {
      expected: 'spills that cannot end a breach give way to the next action',
      observed:
        `a statement grew to ${limited.consumed} bytes under a quota of ${quota}, ` +
        `through ${this.futileRequests} spills that could not end the breach`,
    });
  }

  requestedTwice(action: MemoryAction): void {
    const observed = `${nameOf(action)} requested a spill while its last request was pending`;
    this.fail('quota.audit.spill', { expected: 'one request for each spill', observed });
  }

  /** A failure can leave an operator that was never started, and so is never closed. */
  ended(hasFailed: boolean): void {
    this.checkTriggered();
    this.checkPeakWasSeen();
    for (const action of hasFailed ? [] : (this.registered ?? [])) {
      if (action.finished) continue;
      this.fail('quota.audit.chain', {
        expected: 'an action is finished when its operator is closed',
        observed: `${nameOf(action)} was still live after its operator had been closed`,
      });
    }
    this.registered = undefined;
  }

  /** From the text, so that a hint which the planner or the executor drops is noticed. */
  private checkHint(): void {
    const { sql, quota } = this.statement;
    const mebibytes = sql.includes('MEMORY_QUOTA') ? ONLY_HINT.exec(sql)?.[1] : undefined;
    if (mebibytes === undefined || quota === Number(mebibytes) * 2 ** 20) return;
    this.fail('quota.audit.chain', {
      expected: `the quota of its hint, ${mebibytes} MiB`,
      observed: `a statement with MEMORY_QUOTA(${mebibytes} MB) began with a quota of ${quota} bytes`,
    });
  }

  /** The kill signal, the server limit and `grew` itself all depend on the tracker's watch. */
  private checkPeakWasSeen(): void {
    const peak = this.limited?.maxConsumed ?? 0;
    if (peak <= this.seenPeak) return;
    this.fail('quota.audit.trigger', {
      expected: 'every allocation is checked for a kill signal, and against the server limit',
      observed: `a statement grew to ${peak} bytes, but was last checked at ${this.seenPeak}`,
    });
  }

  private checkTriggered(): void {
    if (this.untriggeredAt === undefined) return;
    const { session, statement } = this;
    const state = session.killed
      ? 'after a kill signal'
      : `at the soft limit of a quota of ${statement.quota}`;
    this.fail('quota.audit.trigger', {
      expected: 'an allocation at a limit runs the actions before the statement continues',
      observed: `a statement grew to ${this.untriggeredAt} bytes ${state}, and ran no action`,
    });
  }

  private chainProblem(limited: Tracker): string | undefined {
    const { last, registered } = this;
    const seen = new Set<MemoryAction>();
    for (const kind of ['hard', 'soft'] as const) {
      let spill: MemoryAction | undefined;
      for (let at = limited.chainHead(kind); at !== undefined; at = at.fallback) {
        if (seen.has(at)) return `${nameOf(at)} was in the chain twice`;
        seen.add(at);
        if (at !== last && !registered?.has(at)) return `${nameOf(at)} was of another statement`;
        if (at === last && at.fallback) return `${nameOf(at)} preceded ${nameOf(at.fallback)}`;
        if (at.throttles && spill) return `${nameOf(spill)} preceded ${nameOf(at)}`;
        if (!at.throttles) spill = at;
      }
    }
    const lost = [last, ...(registered ?? [])].find(
      (one) => one?.finished === false && !seen.has(one),
    );
    return lost && `${nameOf(lost)} was lost from the chain`;
  }

  private fail(rule: RuleId, problem: Problem): void {
    this.audit.report({ rule, text: problem.observed, ...problem });
  }
}

/** TiDB's name of an action: `SpillDiskAction`. */
function nameOf(action: MemoryAction | undefined): string {
  return action === undefined ? 'no action' : action.frame.method.replace(/^\(\*|\)\.Action$/g, '');
}
