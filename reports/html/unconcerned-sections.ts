import type { RunReport } from '../model/run-report.ts';

/** The ids of the sections that a failure does not concern, and that its page therefore folds. */
export function unconcernedSections({
  summary,
  headline,
  realCluster,
}: Pick<RunReport, 'summary' | 'headline' | 'realCluster'>): string[] {
  if (summary.verdict !== 'invalid') return [];
  const violations = (summary.violations ?? []).filter(({ isExpected }) => !isExpected);
  const hasHarm = (harm: string): boolean => violations.some((one) => one.harm === harm);
  const isOf = (check: string): boolean => violations.some((one) => one.check.startsWith(check));
  const isOfMemory = headline?.evidence?.component === 'memory';
  const concerns = {
    downtime: hasHarm('no progress'),
    cluster: isOf('cluster.healing'),
    resources: realCluster !== undefined && hasHarm('leak'),
    memory: isOfMemory,
    coverage: false,
    logs: hasHarm('crash') && !isOfMemory,
    checks: false,
    faults: isOf('faults.'),
    errors: isOf('errors.'),
    details: false,
  };
  return Object.entries(concerns).flatMap(([id, isConcerned]) => (isConcerned ? [] : id));
}
