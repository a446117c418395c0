import type { CoreV1Api, KubernetesObject, KubernetesObjectApi } from '@kubernetes/client-node';
import { API, chaosDefinitions, KINDS } from './definitions.ts';

const FINALIZER = 'chaos-mesh/records';

interface Selector {
  readonly labelSelectors: Readonly<Record<string, string>>;
  readonly expressionSelectors: readonly { key: string; operator: string; values: string[] }[];
}

interface ChaosRecord {
  readonly id: string;
  readonly phase: 'Injected' | 'Not Injected';
  readonly injectedCount: number;
  readonly recoveredCount: number;
  readonly selectorKey: string;
}

interface Chaos extends KubernetesObject {
  readonly spec: { action?: string; selector: Selector; duration: string };
  readonly status?: { experiment: { containerRecords?: ChaosRecord[] } };
}

/** A fault that was injected into a pod. */
export interface Injection {
  readonly kind: string | undefined;
  readonly action: string | undefined;
  readonly pod: string;
}

/**
 * The controllers of Chaos Mesh 2.8 (controllers/common/ in its source). `duration` counts from the
 * creation time, which has whole seconds; `AllInjected` is withdrawn when it has passed; a
 * container-kill happens once and has no duration; a finalizer holds an object until it is undone.
 */
export class MockChaosMesh {
  readonly injections: Injection[] = [];
  private isInstalled = false;

  constructor(
    private readonly namespace: string,
    private readonly objects: KubernetesObjectApi,
    private readonly core: CoreV1Api,
    private readonly killContainer: (pod: string) => void,
  ) {}

  /** Creates the resource definitions, and waits until they are served. */
  async install(): Promise<void> {
    for (const definition of chaosDefinitions()) await this.objects.create(definition);
    while (!this.isInstalled) {
      this.isInstalled = await this.list().then(
        () => true,
        () => false,
      );
    }
  }

  async list(): Promise<Chaos[]> {
    const lists = KINDS.map((kind) => this.objects.list<Chaos>(API, kind, this.namespace));
    return (await Promise.all(lists)).flatMap(({ items }) => items);
  }

  async reconcileAll(): Promise<void> {
    if (!this.isInstalled) return;
    await Promise.allSettled((await this.list()).map((object) => this.reconcile(object)));
  }

  private async reconcile(object: Chaos): Promise<void> {
    const { kind, metadata = {}, spec, status } = object;
    if (metadata.deletionTimestamp !== undefined) {
      await this.objects.replace({ ...object, metadata: { ...metadata, finalizers: [] } });
      return;
    }
    const isOneShot = spec.action === 'container-kill';
    const stopMs =
      Number(new Date(metadata.creationTimestamp ?? 0)) + Number.parseFloat(spec.duration);
    const phase = isOneShot || Date.now() <= stopMs ? 'Injected' : 'Not Injected';
    const known = status?.experiment.containerRecords;
    if (status !== undefined && (known ?? []).every((record) => record.phase === phase)) return;
    const injects = known === undefined && phase === 'Injected';
    const selected = known ?? (await this.select(spec.selector));
    const records = selected.map((record) => ({
      ...record,
      phase,
      injectedCount: record.injectedCount + Number(injects),
    }));
    const conditions = [
      { type: 'Selected', status: records.length > 0 ? 'True' : 'False' },
      { type: 'AllInjected', status: records.length > 0 && injects ? 'True' : 'False' },
    ];
    await this.objects.replace({
      ...object,
      metadata: { ...metadata, finalizers: [FINALIZER] },
      status: { conditions, experiment: records.length > 0 ? { containerRecords: records } : {} },
    });
    for (const { id: pod } of injects ? records : []) {
      this.injections.push({ kind, action: spec.action, pod });
      if (isOneShot) this.killContainer(pod);
    }
  }

  private async select({ labelSelectors, expressionSelectors }: Selector): Promise<ChaosRecord[]> {
    const equal = Object.entries(labelSelectors).map(([key, value]) => `${key}=${value}`);
    const within = expressionSelectors.map(
      ({ key, operator, values }) => `${key} ${operator.toLowerCase()} (${values})`,
    );
    const labelSelector = [...equal, ...within].join();
    const { items } = await this.core.listNamespacedPod({
      namespace: this.namespace,
      labelSelector,
    });
    return items.map(({ metadata }) => ({
      id: metadata?.name ?? '',
      phase: 'Not Injected',
      injectedCount: 0,
      recoveredCount: 0,
      selectorKey: '.',
    }));
  }
}
