import type { Findings } from '../check.ts';
import { counted } from '../counted.ts';
import { type Episodes, shortSql } from './quota-evidence.ts';
import { blame } from './quota-problem.ts';

/**
 * Reports the results of the memory audit (`cluster/tidb/memory/audit/`), which compares what
 * operators hold with their trackers. All other quota checks rely on those trackers.
 */
export function checkAudit(findings: Findings, { audit }: Episodes): number {
  const { statements, audited, comparisons, exemptions, failures } = audit;
  for (const failure of failures) {
    const { rule, text, expected, observed, sql } = failure;
    blame(findings, failure, failure.atUs, {
      text: `${text}: ${shortSql(sql)}`,
      expected,
      observed,
      subRule: `quota.audit.${rule}`,
    });
  }
  const notes: string[] = [];
  if (audited < statements)
    notes.push(`a sample of ${audited} of ${counted(statements, 'statement')}`);
  if (exemptions.size > 0) notes.push(`not tracked, as in TiDB: ${[...exemptions].join(', ')}`);
  findings.note = notes.join('; ');
  return [...comparisons.values()].reduce((sum, count) => sum + count, 0);
}
