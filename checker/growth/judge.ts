/** Finds what has grown in one process, and whether anything but a leak can explain it. */
import { SECOND_US } from '../../base/time-units.ts';
import type { ServerGrowth, ServerResource } from '../../rules/growth.ts';
import { frameName, functionsOf, IN_COMMAND, IN_EXECUTOR } from '../contract/go-stack.ts';
import {
  LEAST_STEPS,
  risesOf,
  type SampleMoment,
  since,
  type Trend,
  type TrendPoint,
  trendOf,
} from './trend.ts';

/** The amounts of each resource by its parts. One that could not be read is absent. */
export type ProcessUsage = {
  readonly [Resource in ServerResource]?: ReadonlyMap<string, number>;
};

/** The only part of memory, threads and files. */
export const WHOLE = '';
/** Parts of the sockets. Each of the others has the connections to one server. */
export const UNCONNECTED = 'without a connection';
export const ACCEPTED = 'that it accepted';

export interface UsageSample extends SampleMoment {
  readonly usage: ProcessUsage;
  /** The servers of the cluster, with all that faults have ever added. */
  readonly servers: number;
}

export interface ProcessHistory {
  readonly node: string;
  readonly samples: readonly UsageSample[];
  readonly atRest: ProcessUsage;
  /** The stack of each part of the goroutines at rest. */
  readonly stacks: ReadonlyMap<string, string>;
}

/** TiDB opens 4 connections to a store, and about a dozen to PD, each when it is first needed. */
const POOL_SIZE = 16;

/** Smaller growth is not worth a line of the result. */
const LEAST_GAIN: Readonly<Record<ServerResource, number>> = {
  goroutines: LEAST_STEPS,
  sockets: LEAST_STEPS,
  memory: 48 * 2 ** 20,
  threads: POOL_SIZE,
  files: POOL_SIZE,
};

const BY_DATA = 'caches or data may explain it';
const BY_POOL = 'a pool may explain it';

const GO_RUNTIME = /^(?:runtime|sync|internal|time)\b/;
/** The goroutine pool of TiDB and client-go. A worker with a task has other frames above. */
const IDLE_WORKER = /^github\.com\/tiancaiamao\/gp\.workerLoop/;
const OF_CONNECTION = /^(?:net|golang\.org\/x\/net|google\.golang\.org\/grpc|go\.etcd\.io)[./]/m;

/** By resource, and the largest first. */
export function growthOf(history: ProcessHistory): ServerGrowth[] {
  return (Object.keys(LEAST_GAIN) as ServerResource[]).flatMap((resource) =>
    [...(history.atRest[resource] ?? [])]
      .flatMap(([part, atRest]) => growthOfPart(history, resource, part, atRest) ?? [])
      .sort((a, b) => b.to - b.from - (a.to - a.from)),
  );
}

export function isLeak({ explanation }: ServerGrowth): boolean {
  return explanation === undefined;
}

export function totalOf(parts: Iterable<readonly [string, number]> = []): number {
  return [...parts].reduce((sum, [, amount]) => sum + amount, 0);
}

function growthOfPart(
  history: ProcessHistory,
  resource: ServerResource,
  part: string,
  atRest: number,
): ServerGrowth | undefined {
  const trend = trendOf(pointsOf(history.samples, resource, part), atRest);
  if (trend === undefined || trend.to - trend.from < LEAST_GAIN[resource]) return undefined;
  const stack = history.stacks.get(part);
  const explanation = explain(history, resource, part, trend);
  return {
    node: history.node,
    resource,
    ...(part !== WHOLE && { part: stack ? `in ${frameName(ownerOf(stack))}` : part }),
    from: trend.from,
    to: trend.to,
    seconds: Math.round((trend.untilUs - trend.sinceUs) / SECOND_US),
    stacks: stack ? [stack] : [],
    ...(explanation && { explanation }),
  };
}

function explain(
  history: ProcessHistory,
  resource: ServerResource,
  part: string,
  trend: Trend,
): string | undefined {
  if (resource === 'memory' || resource === 'files') return BY_DATA;
  // Go ends no idle thread, and TiKV sizes its pools by the load.
  if (resource === 'threads') return BY_POOL;
  const samples = since(trend.sinceUs, history.samples);
  const added = (samples.at(-1)?.servers ?? 0) - (samples[0]?.servers ?? 0);
  if (trend.steps - added < LEAST_STEPS) return 'new servers may explain it';
  const explainPart = resource === 'sockets' ? explainSockets : explainGoroutines;
  return explainPart({ ...history, samples }, part, trend);
}

function explainSockets(
  { atRest, stacks }: ProcessHistory,
  part: string,
  { from, to }: Trend,
): string | undefined {
  if (part.startsWith(ACCEPTED)) return 'its clients keep them open';
  if (part !== UNCONNECTED) return to - from < POOL_SIZE ? BY_POOL : undefined;
  // TiDB closes the socket of a lost client only when its statement ends.
  const running = [...(atRest.goroutines ?? [])].filter(([key]) =>
    IN_COMMAND.test(stacks.get(key) ?? ''),
  );
  return to - from - totalOf(running) < LEAST_STEPS ? 'running statements hold them' : undefined;
}

function explainGoroutines(
  { samples, atRest, stacks }: ProcessHistory,
  part: string,
  { from, to, steps }: Trend,
): string | undefined {
  const stack = stacks.get(part) ?? '';
  if (IN_COMMAND.test(stack) || IN_EXECUTOR.test(stack))
    return 'they belong to statements, whose leaks and hangs have checks of their own';
  if (IDLE_WORKER.test(ownerOf(stack))) return BY_POOL;
  if (!OF_CONNECTION.test(stack)) return undefined;
  const connections = [...(atRest.sockets ?? [])].filter(([peer]) => peer !== UNCONNECTED);
  const opened = connections.flatMap(([peer, left]) =>
    risesOf(pointsOf(samples, 'sockets', peer), left),
  );
  const ownSteps = steps - new Set(opened.map(({ loadUs }) => loadUs)).size;
  // Connections fall idle one by one, and streams gather on the member of PD that no fault hits.
  const mayHaveMoved = to - from <= totalOf(connections);
  const isExplained = atRest.sockets === undefined || ownSteps < LEAST_STEPS || mayHaveMoved;
  return isExplained ? 'open connections may explain it' : undefined;
}

function pointsOf(
  samples: readonly UsageSample[],
  resource: ServerResource,
  part: string,
): TrendPoint[] {
  return samples.flatMap(({ usage: { [resource]: parts }, ...moment }) =>
    parts === undefined ? [] : { ...moment, value: parts.get(part) ?? 0 },
  );
}

/** The innermost function that is not Go's own way to wait. */
function ownerOf(stack: string): string {
  const functions = functionsOf(stack);
  return functions.find((name) => !GO_RUNTIME.test(name)) ?? functions[0] ?? '';
}
