/** Reports the results of the memory audit (`cluster/checks/memory/`). */
import type { Findings } from '../check.ts';
import type { Episodes } from './quota-evidence.ts';

/** Operators hold what their trackers count. All other quota checks rely on those trackers. */
export function checkAudit(findings: Findings, { audit }: Episodes): number {
  if (audit === undefined) return 0;
  const { exemptions, collector } = audit;
  if (exemptions.size > 0) findings.note = `not tracked, as in TiDB: ${[...exemptions].join(', ')}`;
  return findings.adopt(collector);
}

export function checkOvershoot(findings: Findings, { audit }: Episodes): number {
  return audit === undefined ? 0 : findings.adopt(audit.collector);
}
