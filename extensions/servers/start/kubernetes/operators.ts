/** The keys of the labels that TiDB Operator puts on the pods of a cluster. */
interface PodLabels {
  readonly cluster: string;
  readonly component: string;
  /** Its value is unique to a pod, and stays the same when the pod is recreated. */
  readonly member: string;
}

export type OperatorVersion = 'v1' | 'v2';

export const POD_LABELS: Readonly<Record<OperatorVersion, PodLabels>> = {
  v1: {
    cluster: 'app.kubernetes.io/instance',
    component: 'app.kubernetes.io/component',
    member: 'statefulset.kubernetes.io/pod-name',
  },
  v2: {
    cluster: 'pingcap.com/cluster',
    component: 'pingcap.com/component',
    member: 'pingcap.com/instance',
  },
};

/** The components, which also name their containers, with the names of their client ports. */
export const COMPONENTS = { tidb: ['server', 'mysql-client'], tikv: [], pd: ['client'] } as const;

export type PodComponent = keyof typeof COMPONENTS;

/** A cluster whose pods are selected by their labels. */
export interface OperatedCluster {
  readonly namespace: string;
  readonly cluster: string;
  readonly operator: OperatorVersion;
  /** The value of the `member` label on the pod of a node. */
  memberOf(node: string): string;
}

/** A cluster of TiDB Operator v1, which numbers its pods as Wavetank numbers nodes. */
export function ofVersion1(namespace: string, cluster: string): OperatedCluster {
  const memberOf = (node: string): string => `${cluster}-${node}`;
  return { namespace, cluster, operator: 'v1', memberOf };
}

/** `tikv-0` → `tikv`, `pd-leader` → `pd` */
export function componentOf(node: string): string {
  return node.replace(/-.*$/, '');
}
