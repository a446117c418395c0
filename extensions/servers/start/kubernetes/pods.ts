import type { V1Pod } from '@kubernetes/client-node';
import { UsageError } from '../../../../base/usage-error.ts';
import type { Target } from '../../../../nemesis/faults/targets.ts';
import type { ClusterAddress } from '../../../../runner/settings/address.ts';
import { ApiServer, asUsageError, type Resource } from './api-server.ts';
import {
  COMPONENTS,
  type OperatedCluster,
  type OperatorVersion,
  POD_LABELS,
  type PodComponent,
} from './operators.ts';

export type Pod = V1Pod & Resource;

/** A node of the cluster, and its pod. */
export interface Member extends Target {
  readonly kind: PodComponent;
  readonly pod: string;
  /** The value of the pod's `member` label. */
  readonly label: string;
  /** Its DNS name inside the cluster, which its certificate carries. */
  readonly host: string;
  /** Its client port; absent if Wavetank does not connect to it. */
  readonly port?: number | undefined;
}

/** A running cluster, with a node name for each pod: `tidb-0`, `tikv-0` … */
export interface FoundCluster extends OperatedCluster {
  readonly members: readonly Member[];
  listPods(): Promise<readonly Pod[]>;
}

/** Looks a cluster up once, and closes the connection. */
export async function clusterAt({ namespace, cluster }: ClusterAddress): Promise<FoundCluster> {
  const api = new ApiServer(namespace);
  return findCluster(api, cluster).finally(() => api.close());
}

/**
 * v2 comes first: for compatibility, its pods also carry the cluster and component labels of v1.
 */
const OPERATORS: readonly OperatorVersion[] = ['v2', 'v1'];

/** Finds the pods of a cluster under either operator. Throws a `UsageError` if there are none. */
export async function findCluster(api: ApiServer, cluster: string): Promise<FoundCluster> {
  const { namespace } = api;
  const refuse = (error: unknown): never => {
    throw asUsageError(error);
  };
  await api.logIn().catch(refuse);
  for (const operator of OPERATORS) {
    const labels = POD_LABELS[operator];
    const selector = `${labels.cluster}=${cluster},${labels.component} in (${Object.keys(COMPONENTS)})`;
    const listPods = () => api.list<Pod>('v1', 'Pod', selector);
    const pods = await listPods().catch(refuse);
    if (pods.length === 0) continue;
    const members = membersAmong(pods, operator, `${cluster}-`);
    const memberOf = (node: string): string =>
      members.find(({ name }) => name === node)?.label ?? node;
    return { namespace, cluster, operator, members, memberOf, listPods };
  }
  throw new UsageError(
    `--target: TiDB Operator runs no cluster "${cluster}" in namespace ${namespace}: ` +
      'list the pods with kubectl get pods --all-namespaces --show-labels',
  );
}

/** Pods of v1 are already numbered; those of v2 are numbered in the order of their names. */
function membersAmong(pods: readonly Pod[], operator: OperatorVersion, prefix: string): Member[] {
  const labels = POD_LABELS[operator];
  return (Object.keys(COMPONENTS) as PodComponent[]).flatMap((kind) =>
    pods
      .filter(({ metadata }) => metadata.labels?.[labels.component] === kind)
      .toSorted((a, b) => a.metadata.name.localeCompare(b.metadata.name, 'en', { numeric: true }))
      .map(({ metadata, spec }, index): Member => {
        const { name: pod } = metadata;
        const label = metadata.labels?.[labels.member] ?? pod;
        const suffix = operator === 'v1' && pod.startsWith(prefix) ? pod.slice(prefix.length) : '';
        const name = /^(tidb|tikv|pd)-\d+$/.test(suffix) ? suffix : `${kind}-${index}`;
        const portNames: readonly string[] = COMPONENTS[kind];
        const ports = spec?.containers.find((each) => each.name === kind)?.ports ?? [];
        const port = ports.find((each) => portNames.includes(each.name ?? ''))?.containerPort;
        // The shortest name that Node matches against a wildcard in a certificate.
        const host = [pod, spec?.subdomain, metadata.namespace, 'svc'].join('.');
        return { name, kind, pod, label, host, port };
      }),
  );
}
