import type {
  AuditCheck,
  AuditFinding,
  AuditRecord,
  AuditRule,
} from '../../inspect/audit-record.ts';
import type { Component } from '../../shared/evidence.ts';
import { evidenceOf, type Facts } from '../events/violation.ts';
import { duration } from '../message-parts.ts';

const COMPONENTS: Readonly<Record<AuditCheck, Component>> = {
  'state.raft': 'raft',
  'state.regions': 'region',
  'state.pd': 'pd',
  'state.transactions': 'transaction',
  'liveness.regions': 'region',
  'liveness.pd': 'pd',
  'liveness.transactions': 'transaction',
};

/** A state that the protocol must leave within a bound, once no fault is active. */
export interface Transient {
  readonly rule: AuditRule;
  readonly boundUs: number;
  /** A sentence about the state, to which its duration is appended. */
  readonly message: string;
  readonly facts: Omit<Facts, 'observed'>;
}

/** Collects findings, and measures how long transient states last. */
export class AuditLog implements AuditRecord {
  readonly examined: Record<AuditCheck, number> = {
    'state.raft': 0,
    'state.regions': 0,
    'state.pd': 0,
    'state.transactions': 0,
    'liveness.regions': 0,
    'liveness.pd': 0,
    'liveness.transactions': 0,
  };
  readonly findings = new Map<AuditCheck, AuditFinding>();
  /** When each transient state was first seen: those of this audit, and of the previous one. */
  private seen = new Map<unknown, number>();
  private seenBefore = new Map<unknown, number>();

  /** @param calmSinceUs since when no fault has been active; infinite while one is */
  constructor(
    private readonly nowUs: () => number,
    private readonly calmSinceUs: () => number,
  ) {}

  report(rule: AuditRule, cause: string, facts: Facts): void {
    const check = rule.slice(0, rule.lastIndexOf('.')) as AuditCheck;
    if (this.findings.has(check)) return;
    const evidence = { ...evidenceOf(facts, COMPONENTS[check]), subRule: rule };
    this.findings.set(check, { atUs: this.nowUs(), cause, evidence });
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
    const lastedUs = nowUs - Math.max(sinceUs, this.calmSinceUs());
    if (lastedUs > state.boundUs) this.overdue(state, lastedUs);
  }

  overdue({ rule, boundUs, message, facts }: Transient, lastedUs: number): void {
    const observed = `${message} for ${duration(lastedUs)}`;
    this.report(rule, `${observed}, although no fault was active`, {
      kind: 'symptom',
      ...facts,
      expected: `${facts.expected} within ${duration(boundUs)}`,
      observed,
    });
  }

  /** Whether the latest audit saw a transient state that already existed at that time. */
  hasTransientFrom(atUs: number): boolean {
    for (const sinceUs of this.seen.values()) if (sinceUs <= atUs) return true;
    return false;
  }
}
