import { Collector } from '../../../rules/collector.ts';
import type { CheckGuard } from '../../../rules/guard.ts';
import { say } from '../../../rules/message.ts';
import {
  type StatementViolation,
  sqlDetail,
  violationBy,
} from '../../../rules/statement-violation.ts';
import {
  type AuditedStatement,
  EXEMPTIONS,
  type Exemption,
  type Holder,
  type Holding,
} from '../../tidb/index.ts';
import { endsRun } from '../assertions.ts';

/** The results of the memory audits of all nodes. */
export class MemoryAuditLog {
  /** Statements that began. */
  statements = 0;
  /** How often the bytes of each holder were compared with its tracker. */
  readonly comparisons = new Map<Holder, number>();
  /** Descriptions of the untracked memory that audited statements have held. */
  readonly exemptions = new Set<string>();
  readonly guard: CheckGuard;

  constructor(readonly collector = new Collector()) {
    this.guard = collector.guard(['quota.audit', 'quota.overshoot'], endsRun);
  }

  compared(holder: Holder): void {
    this.comparisons.set(holder, (this.comparisons.get(holder) ?? 0) + 1);
    this.collector.examined['quota.audit']++;
    this.collector.examined['quota.audit.held']++;
  }

  opened(holding: Holding): void {
    if (holding in EXEMPTIONS) this.exemptions.add(EXEMPTIONS[holding as Exemption]);
  }

  failed({ now, sql }: AuditedStatement, problem: StatementViolation): void {
    // An audit that has thrown may have left its own records incomplete.
    if (this.guard.failure !== undefined) return;
    const text = say`${problem.text}${sqlDetail(sql)}`;
    this.collector.report(problem.rule, now.atUs, () =>
      violationBy({ ...now, sql }, { ...problem, text }),
    );
  }
}
