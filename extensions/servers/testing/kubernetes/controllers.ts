import { setTimeout as sleep } from 'node:timers/promises';
import {
  CoreV1Api,
  type KubeConfig,
  KubernetesObjectApi,
  type V1Pod,
} from '@kubernetes/client-node';
import { Container } from './container.ts';
import { type Certificate, Kubelet } from './kubelet.ts';
import { MockChaosMesh } from './mock-chaos-mesh.ts';
import { NODE_NAME } from './operator-pods.ts';

const SYNC_MS = 500;
const SIGKILLED = 137;

/** Mocks of TiDB Operator, Chaos Mesh and a kubelet, working against a real API server. */
export class Controllers {
  readonly objects: KubernetesObjectApi;
  readonly kubelet: Kubelet;
  readonly chaosMesh: MockChaosMesh;
  /** Pods whose container survives a kill that Chaos Mesh reports as done. */
  readonly unkillable = new Set<string>();
  private readonly core: CoreV1Api;
  private readonly containers = new Map<string, Container>();
  /** The status last written for each pod. */
  private readonly written = new Map<string, string>();
  private isStopped = false;
  private loop: Promise<void> = Promise.resolve();

  /** @param localPortOf the local port that serves a port of a pod */
  constructor(
    config: KubeConfig,
    private readonly namespace: string,
    private readonly pods: readonly V1Pod[],
    certificate: Certificate,
    localPortOf: (pod: string, port: number) => number | undefined,
  ) {
    this.objects = KubernetesObjectApi.makeApiClient(config);
    this.core = config.makeApiClient(CoreV1Api);
    this.kubelet = new Kubelet(certificate, (pod, port) =>
      this.containers.get(pod)?.isRunning ? localPortOf(pod, port) : undefined,
    );
    this.chaosMesh = new MockChaosMesh(namespace, this.objects, this.core, (pod) => {
      if (!this.unkillable.has(pod)) this.exit(pod, SIGKILLED);
    });
  }

  async start(): Promise<void> {
    await this.kubelet.start();
    const daemonEndpoints = { kubeletEndpoint: { Port: this.kubelet.port } };
    const node = await this.core.createNode({ body: { metadata: { name: NODE_NAME } } });
    const addresses = [{ type: 'InternalIP', address: '127.0.0.1' }];
    const body = { ...node, status: { addresses, daemonEndpoints } };
    await this.core.replaceNodeStatus({ name: NODE_NAME, body });
    // The first pass creates the pods, and the second starts them.
    await this.sync();
    await this.sync();
    this.loop = this.keepSyncing();
  }

  /** Ends the server process of a pod. */
  exit(pod: string, exitCode: number): void {
    this.containers.get(pod)?.exit(exitCode);
    this.kubelet.closeStreams(pod);
  }

  /** The status of a pod's server container, as the API server has it. */
  async statusOf(name: string) {
    const { status } = await this.core.readNamespacedPod({ name, namespace: this.namespace });
    return status?.containerStatuses?.[0];
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.loop;
    this.kubelet.stop();
  }

  private async keepSyncing(): Promise<void> {
    while (!this.isStopped) {
      // A conflict is resolved by the next pass.
      await this.sync().catch(() => undefined);
      await sleep(SYNC_MS);
    }
  }

  private async sync(): Promise<void> {
    const { namespace, core } = this;
    await this.chaosMesh.reconcileAll();
    const { items } = await core.listNamespacedPod({ namespace });
    for (const body of this.pods) {
      const pod = items.find(({ metadata }) => metadata?.name === body.metadata?.name);
      if (pod === undefined) await core.createNamespacedPod({ namespace, body });
      else await this.syncPod(pod);
    }
  }

  private async syncPod(pod: V1Pod): Promise<void> {
    const { namespace, core } = this;
    const { name = '', deletionTimestamp } = pod.metadata ?? {};
    if (deletionTimestamp !== undefined) {
      this.exit(name, 0);
      this.containers.delete(name);
      await core.deleteNamespacedPod({ name, namespace, gracePeriodSeconds: 0 });
      return;
    }
    const container =
      this.containers.get(name) ?? new Container(pod.spec?.containers.at(-1)?.name ?? '');
    this.containers.set(name, container);
    const status = { phase: 'Running', containerStatuses: [container.sync()] };
    if (this.written.get(name) === JSON.stringify(status)) return;
    await core.replaceNamespacedPodStatus({ name, namespace, body: { ...pod, status } });
    this.written.set(name, JSON.stringify(status));
  }
}
