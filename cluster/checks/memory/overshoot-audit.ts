import { guardMethods } from '../../../rules/guard.ts';
import { say } from '../../../rules/message.ts';
import type { AuditedStatement, GrowthWatch } from '../../tidb/index.ts';
import type { MemoryAuditLog } from './memory-audit-log.ts';

/**
 * A statement that has reached its quota runs the actions before it allocates again. That needs no
 * tolerance. Other rules require that the actions then have an effect: `quota.order.no-action` and
 * `quota.audit.spill`.
 */
export class OvershootAudit implements GrowthWatch {
  static {
    guardMethods(OvershootAudit, ({ log }, error) => log.guard.caught(error));
  }

  /** Consumption after an allocation that has yet to trigger the actions. */
  private untriggeredAt: number | undefined = undefined;
  private hasFailed = false;

  constructor(
    private readonly statement: AuditedStatement,
    private readonly log: MemoryAuditLog,
  ) {
    log.collector.examined['quota.overshoot']++;
  }

  grew(consumed: number): void {
    this.ended();
    if (consumed >= this.statement.quota) this.untriggeredAt = consumed;
  }

  triggered(): void {
    this.untriggeredAt = undefined;
  }

  ended(): void {
    const { untriggeredAt: bytes, statement } = this;
    if (bytes === undefined || this.hasFailed) return;
    this.hasFailed = true;
    const quota = { bytes: statement.quota };
    this.log.failed(statement, {
      rule: 'quota.overshoot',
      text: say`a statement grew to ${{ bytes }} under a quota of ${quota}, and ran no action`,
      expected: 'an allocation at the quota runs the actions before the statement continues',
    });
  }
}
