import type {
  AuditedSession,
  AuditedStatement,
  GrowthWatch,
  StatementWatch,
  StatementWatcher,
} from '../../tidb/index.ts';
import { MemoryAuditLog } from './memory-audit-log.ts';
import { OvershootAudit } from './overshoot-audit.ts';
import { StatementAudit } from './statement-audit.ts';

/** Audits every statement, because any of them may go on to reach its quota. */
export class MemoryAuditor extends MemoryAuditLog implements StatementWatcher {
  begin(statement: AuditedStatement, session: AuditedSession): StatementWatch {
    this.statements++;
    return new StatementAudit(statement, session, this);
  }

  breach(statement: AuditedStatement): GrowthWatch {
    return new OvershootAudit(statement, this);
  }
}
