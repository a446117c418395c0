import { groupBy } from '../base/group-by.ts';
import { describeGrowth, type ServerGrowth } from '../rules/growth.ts';

/** One leaked connection has goroutines with a dozen stacks. */
const PARTS_NAMED = 2;

export function growthLine(growth: ServerGrowth): string {
  return `${describeGrowth(growth)} (${growth.explanation ?? 'a leak'})`;
}

/** For a result: the first parts of each resource of each server. The page has all. */
export function growthLines(all: readonly ServerGrowth[] = []): string[] {
  const groups = groupBy(all, ({ node, resource }) => `${node} ${resource}`);
  return [...groups.values()].flatMap((parts) => parts.slice(0, PARTS_NAMED).map(growthLine));
}
