import type { DuringStatement } from '../observer.ts';
import { EXEMPTIONS, type Exemption, type Holder, type Holding } from './holders.ts';

/** The rules of the audit. `checker/quota/quota-problem.ts` has their wording. */
type AuditRule = 'held' | 'tree' | 'chain' | 'trigger' | 'spill' | 'session';

/** A broken rule of memory control. */
export interface AuditViolation {
  readonly rule: AuditRule;
  /** A clause that names the operator and the figures. */
  readonly text: string;
  readonly expected: string;
  readonly observed: string;
}

interface AuditFailure extends AuditViolation, DuringStatement {
  readonly sql: string;
}

/** The results of a cluster's audits. */
export interface AuditResults {
  /** Statements that began; `audited` of them were audited. */
  readonly statements: number;
  readonly audited: number;
  /** How often the bytes of each holder were compared with its tracker. */
  readonly comparisons: ReadonlyMap<Holder, number>;
  /** Descriptions of the untracked memory that audited statements have held. */
  readonly exemptions: ReadonlySet<string>;
  /** The first failures, at most one per statement. */
  readonly failures: readonly AuditFailure[];
}

/** A run is audited in full up to this many statements, which is more than a soak's seed runs. */
const AUDITED_IN_FULL = 20_000;
/** Later, one statement in this many is. A prime, so that no workload's cycle can avoid it. */
const SAMPLE_INTERVAL = 101;
const FAILURES_KEPT = 1000;

/** Selects the statements to audit, and collects the results of all nodes. */
export class MemoryAuditLog implements AuditResults {
  statements = 0;
  audited = 0;
  readonly comparisons = new Map<Holder, number>();
  readonly exemptions = new Set<string>();
  readonly failures: AuditFailure[] = [];

  /** Counts a statement that begins; returns whether to audit it. */
  selectsNext(): boolean {
    const isSelected =
      ++this.statements <= AUDITED_IN_FULL || this.statements % SAMPLE_INTERVAL === 0;
    if (isSelected) this.audited++;
    return isSelected;
  }

  compared(holder: Holder): void {
    this.comparisons.set(holder, (this.comparisons.get(holder) ?? 0) + 1);
  }

  opened(holding: Holding): void {
    if (holding in EXEMPTIONS) this.exemptions.add(EXEMPTIONS[holding as Exemption]);
  }

  failed(failure: AuditFailure): void {
    if (this.failures.length < FAILURES_KEPT) this.failures.push(failure);
  }
}
