import { UsageError } from '../../base/usage-error.ts';
import { capabilitiesOf } from '../../cases/index.ts';
import type { PlannedFault } from '../../nemesis/faults/fault.ts';
import { FAULT_KINDS } from '../../nemesis/faults/fault-kinds.ts';
import type { Topology } from '../../nemesis/faults/targets.ts';
import type { FaultPlan } from '../../nemesis/plan/plan.ts';
import { needsSchemaClient, onServers } from '../../nemesis/schema-changes.ts';
import type { ClusterAddress } from '../../runner/settings/address.ts';
import type { RunOptions, ServerOptions } from '../../runner/settings/options.ts';
import { type RunTarget, targetOf } from '../../runner/settings/target.ts';
import { FILES } from '../../runner/store/run-folder.ts';
import { cannotInject, enforce } from './fault/diagnosis.ts';
import { withOffers } from './fault/offered-faults.ts';
import { processProblem } from './fault/processes/process-problem.ts';
import { type ClusterFile, readClusterFile, topologyOf } from './process/cluster-file.ts';
import { NO_COMMANDS, serversAt } from './start/addressed-servers.ts';
import { ExistingServers } from './start/existing/existing-servers.ts';
import {
  commandProblem,
  existingNodes,
  readServersFile,
  type ServersFile,
} from './start/existing/servers-file.ts';
import { localCluster } from './start/local/local-cluster.ts';
import { StartedServers } from './start/processes/started-servers.ts';
import type { Opening, Servers } from './start/servers.ts';

/** A target with real servers, including the capabilities that only its file shows. */
export interface RealTarget extends RunTarget {
  /** The servers file that Wavetank has generated for it. */
  readonly fileText?: string;
  /** As the binary of a local cluster reports it. */
  readonly tidbVersion?: string | undefined;
  /** Absent unless they are known without a request. */
  readonly nodes?: Topology;
  /** Whether it is a local TiDB that runs without PD and TiKV. */
  readonly hasEmbeddedStore?: boolean;
  discoverNodes?(): Promise<Topology>;
  /** Why a fault cannot be injected, if it cannot. Absent: only the open servers can tell. */
  problemWith?(fault: PlannedFault): string | undefined;
  /** Starts the servers if necessary. Throws `Interrupted` if the user stops that. */
  open(opening: Opening): Promise<Servers>;
}

/** Throws a `UsageError` for the simulation, and for an invalid file. */
export function realTarget(options: ServerOptions): RealTarget {
  const target = targetOf(options);
  const { place } = target;
  switch (place.kind) {
    case 'simulation':
      throw new UsageError('this needs real servers: add --target');
    case 'local':
      return local(target, options);
    case 'address':
      return {
        ...target,
        problemWith: () => NO_COMMANDS,
        open: async () => serversAt(place.address),
      };
    case 'kubernetes':
      return onKubernetes(target, place.cluster);
    case 'file': {
      const file = readServersFile(place.path);
      return file ? existing(target, file) : started(target, readClusterFile(place.path));
    }
  }
}

/** The options with the nodes that a plan can aim at. */
export function withNodesOf({ nodes, problemWith }: RealTarget, options: RunOptions): RunOptions {
  return nodes && problemWith ? { ...options, topology: withOffers(nodes, problemWith) } : options;
}

/** Throws a `UsageError` for the faults that are known to be impossible without asking a server. */
export function rejectImpossibleFaults({ problemWith }: RealTarget, { faults }: FaultPlan): void {
  for (const fault of faults) {
    const problem = problemWith?.(fault);
    if (problem !== undefined) enforce([cannotInject(fault, problem)], () => {});
  }
}

type ProblemWith = NonNullable<RealTarget['problemWith']>;

/** Any TiDB takes schema changes, and its first node stands for the DDL owner. */
export function besidesSchema(nodes: Topology['nodes'], problemWith: ProblemWith): ProblemWith {
  const owner = nodes.find(({ kind }) => kind === 'tidb')?.name;
  return (fault) => {
    if (owner !== undefined) return onServers(fault, owner).map(problemWith)[0];
    return needsSchemaClient(fault) ? 'it needs a server of the kind tidb' : problemWith(fault);
  };
}

function existing(target: RunTarget, file: ServersFile): RealTarget {
  return {
    ...target,
    nodes: { nodes: existingNodes(file) },
    problemWith: besidesSchema(existingNodes(file), (fault) => commandProblem(fault, file)),
    open: async ({ say, keeper }) => new ExistingServers(file, say, keeper?.logPositions),
  };
}

function started(target: RunTarget, file: ClusterFile): RealTarget {
  return {
    ...target,
    isDisposable: true,
    nodes: { nodes: topologyOf(file) },
    problemWith: besidesSchema(topologyOf(file), (fault) => processProblem(fault, file)),
    open(opening) {
      rejectWindows();
      return StartedServers.start(file, opening);
    },
  };
}

function local(target: RunTarget, options: ServerOptions): RealTarget {
  rejectWindows();
  const { fileText, notices, nodes, hasEmbeddedStore, startAdvice, tidbVersion } =
    localCluster(options);
  const file = readClusterFile(FILES.servers, fileText);
  const servers = started(target, file);
  return {
    ...servers,
    fileText,
    tidbVersion,
    nodes,
    hasEmbeddedStore,
    ...(hasEmbeddedStore &&
      capabilitiesOf(options.case ?? '').verifiesTransfers && {
        problemWith: (fault) => problemOnUnistore(fault) ?? servers.problemWith?.(fault),
      }),
    open(opening) {
      for (const notice of notices) opening.say(notice);
      const advised = { ...opening, startAdvice };
      return opening.keeper?.open(file, advised, StartedServers.start) ?? servers.open(advised);
    },
  };
}

/** Faults and the cleanup need signals, process groups and `sh`. */
function rejectWindows(): void {
  if (process.platform !== 'win32') return;
  throw new UsageError(
    '--target: Wavetank cannot start servers on Windows: run it in WSL, or name running ones with --target=mysql://user@host:port',
  );
}

/** The client library is large, so it is loaded only for this target. */
function onKubernetes(target: RunTarget, address: ClusterAddress): RealTarget {
  return {
    ...target,
    async discoverNodes() {
      const { clusterAt } = await import('./start/kubernetes/pods.ts');
      const { members } = await clusterAt(address);
      return { nodes: members.map(({ name, kind }) => ({ name, kind })) };
    },
    async open({ say, stopping, keeper }) {
      const { KubernetesServers } = await import('./start/kubernetes/kubernetes-servers.ts');
      return KubernetesServers.open(address, say, stopping, keeper?.logPositions);
    },
  };
}

/** Unistore keeps its locks in memory, so after a kill the ledger would fail for a test store. */
function problemOnUnistore({ fault }: PlannedFault): string | undefined {
  const isDown = FAULT_KINDS[fault].impact === 'down';
  return isDown ? 'unistore can lose part of a transaction when it stops' : undefined;
}
