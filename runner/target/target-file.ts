import type { PlannedFault } from '../../nemesis/fault.ts';
import type { FaultPlan } from '../../nemesis/plan.ts';
import type { Topology } from '../../nemesis/targets.ts';
import { cannotInject, enforce } from './diagnosis.ts';
import {
  commandProblem,
  existingNodes,
  readServersFile,
  type ServersFile,
} from './existing/servers-file.ts';
import { type ClusterFile, readClusterFile, topologyOf } from './processes/cluster-file.ts';
import { processProblem } from './processes/faults.ts';

/** The file behind `--target=processes:<file>`. */
export interface TargetFile {
  readonly file: { readonly existing: ServersFile } | { readonly toStart: ClusterFile };
  readonly topology: Topology;
  /** Throws a `UsageError` for the first fault that cannot be injected into these servers. */
  assertSupports(plan: FaultPlan): void;
}

/** Undefined for a target that is not a file. */
export function readTargetFile(target: string): TargetFile | undefined {
  const path = /^processes:(.+)$/.exec(target)?.[1];
  if (path === undefined) return undefined;
  const existing = readServersFile(path);
  if (existing !== undefined) {
    const assertSupports = asserting((fault) => commandProblem(fault, existing));
    return { file: { existing }, topology: { nodes: existingNodes(existing) }, assertSupports };
  }
  const toStart = readClusterFile(path);
  const assertSupports = asserting((fault) => processProblem(fault, toStart));
  return { file: { toStart }, topology: { nodes: topologyOf(toStart) }, assertSupports };
}

function asserting(problemOf: (fault: PlannedFault) => string | undefined) {
  return ({ faults }: FaultPlan): void => {
    for (const fault of faults) {
      const problem = problemOf(fault);
      if (problem !== undefined) enforce([cannotInject(fault, problem)], () => {});
    }
  };
}

/** Whether Wavetank starts the servers of a target, so that they are its own. */
export function startsServers(target: string): boolean {
  return 'toStart' in (readTargetFile(target)?.file ?? {});
}
