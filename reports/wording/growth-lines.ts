import { counted } from '../../base/counted.ts';
import { groupBy } from '../../base/group-by.ts';
import { describeGrowth, type ServerGrowth } from '../../rules/growth.ts';
import type { ReportedCheck } from '../model/run-report.ts';

/** One leaked connection has goroutines with a dozen stacks. */
const PARTS_NAMED = 2;

export function growthLine(growth: ServerGrowth): string {
  return `${describeGrowth(growth)} (${growth.explanation ?? 'a leak'})`;
}

export function isLeakCheck(name: string): boolean {
  return /^servers\.no-\w+-leak$/.test(name);
}

/** The servers that were left out, if others were examined; otherwise empty. */
export function uncheckedLeaks(checks: readonly ReportedCheck[]): string {
  const partial = checks.filter(({ name, examined }) => isLeakCheck(name) && examined);
  const skipped = Math.max(0, ...partial.map((check) => check.skipped ?? 0));
  return skipped === 0
    ? ''
    : `leaks in ${counted(skipped, 'server')}, which ran too briefly to show one`;
}

/** For a result: the first parts of each resource of each server. The page has all. */
export function growthLines(all: readonly ServerGrowth[] = []): string[] {
  const groups = groupBy(all, ({ node, resource }) => `${node} ${resource}`);
  return [...groups.values()].flatMap((parts) => parts.slice(0, PARTS_NAMED).map(growthLine));
}
