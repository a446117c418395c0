import { count } from '../../base/counted.ts';
import { describeGrowth, type ServerGrowth } from '../../rules/growth.ts';
import { say } from '../../rules/message.ts';
import { checkRule, withFailure } from '../check.ts';
import type { CheckResult } from '../checker.ts';
import { isLeak } from './judge.ts';

const RULE_OF = {
  goroutines: 'servers.no-goroutine-leak',
  sockets: 'servers.no-socket-leak',
} as const;

export type LeakableResource = keyof typeof RULE_OF;

export interface JudgedProcess {
  readonly growth: readonly ServerGrowth[];
  /** Whether its kind of server has the resource. */
  has(resource: LeakableResource): boolean;
  /** Why a leak could not have been seen, if that is so. */
  gapOf(resource: LeakableResource): string | undefined;
}

/**
 * @param atUs the end of the load
 * @param failure why the sampling of the servers has failed itself, if it has
 */
export function checkLeaks(
  all: readonly JudgedProcess[],
  atUs: number,
  failure?: string,
): CheckResult[] {
  return (Object.keys(RULE_OF) as LeakableResource[]).flatMap((resource) => {
    const servers = all.filter((server) => server.has(resource));
    if (servers.length === 0 && failure === undefined) return [];
    return withFailure(checkResource(servers, resource, atUs), failure);
  });
}

function checkResource(
  servers: readonly JudgedProcess[],
  resource: LeakableResource,
  atUs: number,
): CheckResult {
  const rule = RULE_OF[resource];
  return checkRule(rule, (collector) => {
    const leaks = servers.flatMap(({ growth }) => growth).filter(isLeak);
    for (const leak of leaks.filter((one) => one.resource === resource)) {
      const { node, part = '', from, to, stacks } = leak;
      collector.add(atUs, {
        message: say`${describeGrowth(leak)}, and remained after the load had ended`,
        variant: resource === 'goroutines' ? part.replace(/^in /, '') : node.replace(/-\d+$/, ''),
        evidence: {
          kind: 'symptom',
          expected: `the ${resource} level off under load, or are released after it`,
          observed: `${count(to - from)} more ${part}`,
          nodes: [node],
          ...(stacks[0] && { stack: stacks[0].split('\n') }),
        },
      });
    }
    const gaps = servers.flatMap((server) => server.gapOf(resource) ?? []);
    collector.skipped[rule] = gaps.length;
    collector.note = gaps.join('; ');
    return servers.length - gaps.length;
  });
}
