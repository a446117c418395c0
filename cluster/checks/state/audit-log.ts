import { AUDIT_RULES, type AuditRuleId, checksIn } from '../../../rules/catalogue/index.ts';
import type { Collector } from '../../../rules/collector.ts';
import type { CheckGuard } from '../../../rules/guard.ts';
import { type Message, say } from '../../../rules/message.ts';
import { endsRun } from '../assertions.ts';
import { type Facts, violationFrom } from '../facts.ts';
import { duration } from '../message-parts.ts';

/** A state that the protocol must leave within a bound, once no fault is active. */
export interface Transient {
  readonly rule: AuditRuleId;
  readonly boundUs: number;
  /** A sentence about the state, to which its duration is appended. */
  readonly message: Message;
  readonly facts: Omit<Facts, 'observed'>;
}

/** Reports the violations that audits find, and measures how long transient states last. */
export class AuditLog {
  readonly examined: Collector['examined'];
  readonly skipped: Collector['skipped'];
  readonly guard: CheckGuard;
  hasViolation = false;
  /** When each transient state was first seen: those of this audit, and of the previous one. */
  private seen = new Map<unknown, number>();
  private seenBefore = new Map<unknown, number>();

  /** @param calmSinceUs since when no fault has been active; infinite while one is */
  constructor(
    private readonly collector: Collector,
    private readonly nowUs: () => number,
    private readonly calmSinceUs: () => number,
  ) {
    this.examined = collector.examined;
    this.skipped = collector.skipped;
    this.guard = collector.guard(checksIn(AUDIT_RULES), endsRun);
  }

  /** A wrong state stays until the next audit, so a rule is reported only once. */
  report(rule: AuditRuleId, message: Message, facts: Facts): void {
    // An audit that has thrown may have left its own records incomplete.
    if (this.collector.timesViolated(rule) > 0 || this.guard.failure !== undefined) return;
    this.hasViolation = true;
    this.collector.report(rule, this.nowUs(), () => violationFrom(message, facts));
  }

  /** Transient states that this audit does not see again have ended. */
  beginAudit(): void {
    this.seenBefore = this.seen;
    this.seen = new Map();
  }

  /**
   * Notes a transient state. Audits only sample the cluster, so the identity must be one that the
   * cluster cannot leave and return to: it contains a term, an index or an epoch.
   */
  transient(identity: unknown, state: Transient): void {
    const nowUs = this.nowUs();
    const sinceUs = this.seenBefore.get(identity) ?? nowUs;
    this.seen.set(identity, sinceUs);
    this.examined[state.rule]++;
    const lastedUs = nowUs - Math.max(sinceUs, this.calmSinceUs());
    if (lastedUs > state.boundUs) this.overdue(state, lastedUs);
  }

  overdue({ rule, boundUs, message, facts }: Transient, lastedUs: number): void {
    // Even if it has been reported, it must end the wait of the final audit.
    this.hasViolation = true;
    const observed = say`${message} for ${duration(lastedUs)}`;
    this.report(rule, say`${observed}, although no fault was active`, {
      kind: 'symptom',
      ...facts,
      expected: say`${facts.expected} within ${duration(boundUs)}`,
      observed,
    });
  }

  /** Whether the latest audit saw a transient state that already existed at that time. */
  hasTransientFrom(atUs: number): boolean {
    for (const sinceUs of this.seen.values()) if (sinceUs <= atUs) return true;
    return false;
  }
}
