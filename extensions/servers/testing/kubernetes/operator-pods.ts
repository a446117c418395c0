import type { V1Pod } from '@kubernetes/client-node';

/**
 * Pods as TiDB Operator v1.6 and v2.0 create them. The labels are spelled out from the operator's
 * source (pkg/utils/k8s/pod.go in v2), not imported, so that tests can disagree with our code.
 */

export const NODE_NAME = 'node-1';

const REPLICAS = { tidb: 1, tikv: 2, pd: 1 };

const PORTS: Readonly<Record<string, object[]>> = {
  tidb: [{ name: 'server', containerPort: 4000 }],
  pd: [
    { name: 'server', containerPort: 2380 },
    { name: 'client', containerPort: 2379 },
  ],
};

export function podsOf(operator: 'v1' | 'v2', cluster: string): V1Pod[] {
  return Object.entries(REPLICAS).flatMap(([component, count]) =>
    Array.from({ length: count }, (_, index) => {
      const common = {
        'app.kubernetes.io/name': 'tidb-cluster',
        'app.kubernetes.io/managed-by': 'tidb-operator',
        'app.kubernetes.io/instance': cluster,
        'app.kubernetes.io/component': component,
      };
      if (operator === 'v1') {
        const name = `${cluster}-${component}-${index}`;
        return podFor(name, component, { ...common, 'statefulset.kubernetes.io/pod-name': name });
      }
      // The suffix is random in a real cluster.
      const suffix = `x${index}${component}`;
      return podFor(`${cluster}-${component}-${suffix}`, component, {
        ...common,
        'pingcap.com/managed-by': 'tidb-operator',
        'pingcap.com/cluster': cluster,
        'pingcap.com/component': component,
        'pingcap.com/instance': `${cluster}-${suffix}`,
      });
    }),
  );
}

function podFor(name: string, component: string, labels: Record<string, string>): V1Pod {
  const server = { name: component, image: component, ports: PORTS[component] ?? [] };
  const slowLog = component === 'tidb' ? [{ name: 'slowlog', image: 'slowlog' }] : [];
  const spec = { nodeName: NODE_NAME, subdomain: 'peer', containers: [...slowLog, server] };
  return { metadata: { name, labels }, spec } as V1Pod;
}
