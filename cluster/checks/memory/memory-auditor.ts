import type {
  AuditedSession,
  AuditedStatement,
  GrowthWatch,
  StatementWatch,
  StatementWatcher,
} from '../../tidb/index.ts';
import { MemoryFindings } from './memory-findings.ts';
import { OvershootAudit } from './overshoot-audit.ts';
import { StatementAudit } from './statement-audit.ts';

/** A run is audited in full up to this many statements, which is more than a soak's seed runs. */
const AUDITED_IN_FULL = 20_000;
/** Later, one statement in this many is. A prime, so that no workload's cycle can avoid it. */
const SAMPLE_INTERVAL = 101;

/** Selects the statements to audit. */
export class MemoryAuditor extends MemoryFindings implements StatementWatcher {
  begin(statement: AuditedStatement, session: AuditedSession): StatementWatch | undefined {
    if (++this.statements > AUDITED_IN_FULL && this.statements % SAMPLE_INTERVAL !== 0) {
      this.collector.skipped['quota.audit.session']++;
      return undefined;
    }
    this.audited++;
    return new StatementAudit(statement, session, this);
  }

  breach(statement: AuditedStatement): GrowthWatch {
    return new OvershootAudit(statement, this);
  }
}
