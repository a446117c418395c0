import type { V1ContainerStatus, V1Pod } from '@kubernetes/client-node';
import type { Target } from '../../../nemesis/targets.ts';
import type { ClusterAddress } from '../../settings/address.ts';
import { UsageError } from '../../settings/usage-error.ts';
import { ApiServer, reasonOf, type Thing } from './api-server.ts';
import { COMPONENTS, type Component, OPERATORS, type OperatedCluster } from './operators.ts';

export type Pod = V1Pod & Thing;

/** A node of the cluster, with the pod that it is now. */
export interface Member extends Target {
  readonly kind: Component;
  readonly pod: string;
  /** Value of the pod's label `member`. */
  readonly mark: string;
  /** Its name in the cluster's network, which its certificate bears. */
  readonly host: string;
  /** Port of its clients; absent: it has none for us. */
  readonly port?: number | undefined;
}

/** A cluster that was found, with a name for each of its pods: `tidb-0`, `tikv-0` … */
export interface FoundCluster extends OperatedCluster {
  readonly members: readonly Member[];
  /** The pods as they are now. */
  look(): Promise<readonly Pod[]>;
}

export function clusterAt({ namespace, cluster }: ClusterAddress): Promise<FoundCluster> {
  return findCluster(new ApiServer(namespace), cluster);
}

/** Finds the pods of a cluster, whichever Operator runs it. Throws a `UsageError` if none does. */
export async function findCluster(api: ApiServer, cluster: string): Promise<FoundCluster> {
  const { namespace } = api;
  for (const labels of Object.values(OPERATORS)) {
    const ours = `${labels.component} in (${Object.keys(COMPONENTS)})`;
    const look = () => api.list<Pod>('v1', 'Pod', `${labels.cluster}=${cluster},${ours}`);
    const pods = await look().catch((error: unknown) => {
      throw new UsageError(`--target: Kubernetes: ${reasonOf(error)}`);
    });
    if (pods.length === 0) continue;
    const members = membersAmong(pods, labels, `${cluster}-`);
    const memberOf = (node: string): string =>
      members.find(({ name }) => name === node)?.mark ?? node;
    return { namespace, cluster, labels, members, memberOf, look };
  }
  throw new UsageError(
    `--target: TiDB Operator runs no cluster "${cluster}" in namespace ${namespace}: ` +
      'kubectl get pods --all-namespaces --show-labels lists them all',
  );
}

/** Pods of v1 bear a number already; those of v2 are numbered in the order of their names. */
function membersAmong(pods: readonly Pod[], labels: OperatedCluster['labels'], prefix: string) {
  return (Object.keys(COMPONENTS) as Component[]).flatMap((kind) =>
    pods
      .filter(({ metadata }) => metadata.labels?.[labels.component] === kind)
      .toSorted((a, b) => a.metadata.name.localeCompare(b.metadata.name, 'en', { numeric: true }))
      .map(({ metadata, spec }, place): Member => {
        const { name: pod } = metadata;
        const mark = metadata.labels?.[labels.member] ?? pod;
        const known = pod.startsWith(prefix) ? pod.slice(prefix.length) : '';
        const name = /^(tidb|tikv|pd)-\d+$/.test(known) ? known : `${kind}-${place}`;
        const names: readonly string[] = COMPONENTS[kind];
        const ports = spec?.containers.find((each) => each.name === kind)?.ports ?? [];
        const port = ports.find((each) => names.includes(each.name ?? ''))?.containerPort;
        // The shortest name that Node compares with one behind an asterisk in a certificate.
        const host = [pod, spec?.subdomain, metadata.namespace, 'svc'].join('.');
        return { name, kind, pod, mark, host, port };
      }),
  );
}

/** Exit codes of programs that crashed: a panic of Go, SIGABRT, SIGSEGV. */
const CRASHES: readonly number[] = [2, 134, 139];

/** States of a cluster's pods, as they were seen last. */
export class PodStates {
  /** Servers that ended by themselves, each with the reason. */
  readonly crashes: string[] = [];
  private pods: readonly Pod[] = [];
  private readonly endings = new Set<string>();

  constructor(private readonly cluster: FoundCluster) {}

  async look(): Promise<void> {
    const isFirst = this.pods.length === 0;
    this.pods = await this.cluster.look();
    for (const member of this.cluster.members) {
      const { terminated } = this.serverOf(member)?.lastState ?? {};
      const { containerID = '', reason, exitCode = 0 } = terminated ?? {};
      if (containerID === '' || this.endings.has(containerID)) continue;
      this.endings.add(containerID);
      if (isFirst || (reason !== 'OOMKilled' && !CRASHES.includes(exitCode))) continue;
      this.crashes.push(`${member.name} ended by itself: ${reason}, exit code ${exitCode}`);
    }
  }

  /** Chaos Mesh kills a server by having its pod run an image that only pauses. */
  isUp(member: Member): boolean {
    const pod = this.podOf(member);
    const { ready = false, image = '' } = this.serverOf(member) ?? {};
    const wanted = pod?.spec?.containers.find(({ name }) => name === member.kind)?.image ?? '';
    const isLeaving = pod?.metadata.deletionTimestamp !== undefined;
    return ready && !isLeaving && !/\bpause\b/.test(`${image} ${wanted}`);
  }

  private podOf({ pod }: Member): Pod | undefined {
    return this.pods.find(({ metadata }) => metadata.name === pod);
  }

  /** The container that is the server itself. */
  private serverOf(member: Member): V1ContainerStatus | undefined {
    const all = this.podOf(member)?.status?.containerStatuses;
    return all?.find(({ name }) => name === member.kind);
  }
}
