import { AUDIT_RULES, checksIn } from '../../rules/catalogue/index.ts';
import type { Collector } from '../../rules/collector.ts';
import { defineCheck } from '../check.ts';

/** Report the audits of the simulated cluster's own state (`cluster/checks/`). */
export const AUDIT_CHECKS = checksIn(AUDIT_RULES).map((id) =>
  defineCheck(id, (collector, cluster: Collector) => collector.adopt(cluster)),
);
