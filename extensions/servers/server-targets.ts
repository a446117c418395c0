/** The core's questions about a target that only its file, its binaries or its API can answer. */

import type { Topology } from '../../nemesis/faults/targets.ts';
import type { RunOptions, ServerOptions } from '../../runner/settings/options.ts';
import { nemesisProblem } from './nemesis-support.ts';
import { realTarget, withNodesOf } from './real-target.ts';

export function withNodes(options: RunOptions): RunOptions {
  return withNodesOf(realTarget(options), options);
}

export async function discoverNodes(options: RunOptions): Promise<Topology | undefined> {
  return realTarget(options).discoverNodes?.();
}

export function isDisposable(options: ServerOptions): boolean {
  return realTarget(options).isDisposable;
}

export function nemesisProblems(given: RunOptions): (nemesis: string) => string | undefined {
  const target = realTarget({ ...given, isOnlyListed: true });
  const options = withNodesOf(target, given);
  return (nemesis) => nemesisProblem(nemesis, target, options);
}
