/** Reports the results of the memory audit (`cluster/checks/memory/`). */
import type { CheckCollector } from '../check.ts';
import type { Episodes } from './quota-evidence.ts';

/** Operators hold what their trackers count. All other quota checks rely on those trackers. */
export function checkAudit(collector: CheckCollector, { audit }: Episodes): number {
  if (audit === undefined) return 0;
  const { exemptions } = audit;
  if (exemptions.size > 0)
    collector.note = `not tracked, as in TiDB: ${[...exemptions].join(', ')}`;
  return collector.adopt(audit.collector);
}

export function checkOvershoot(collector: CheckCollector, { audit }: Episodes): number {
  return audit === undefined ? 0 : collector.adopt(audit.collector);
}
