import type { Plan } from '../../nemesis/plan.ts';
import type { Topology } from '../../nemesis/targets.ts';
import {
  demandCommands,
  type RunningFile,
  readRunningFile,
  runningNodes,
} from './commands/running-file.ts';
import { type ClusterFile, readClusterFile, topologyOf } from './processes/cluster-file.ts';
import { demandFeasible } from './processes/faults.ts';

/** The servers that a file behind `--target` names. */
export interface NamedServers {
  readonly file: { readonly running: RunningFile } | { readonly toStart: ClusterFile };
  readonly topology: Topology;
  /** Throws a `UsageError` for the first fault that cannot be done to them. */
  demandPossible(plan: Plan): void;
}

/** Undefined where no file says which there are. */
export function serversNamed(target: string): NamedServers | undefined {
  const path = /^processes:(.+)$/.exec(target)?.[1];
  if (path === undefined) return undefined;
  const running = readRunningFile(path);
  if (running === undefined) {
    const toStart = readClusterFile(path);
    const demandPossible = (plan: Plan): void => demandFeasible(plan, toStart);
    return { file: { toStart }, topology: { nodes: topologyOf(toStart) }, demandPossible };
  }
  const demandPossible = (plan: Plan): void => demandCommands(plan, running);
  return { file: { running }, topology: { nodes: runningNodes(running) }, demandPossible };
}
