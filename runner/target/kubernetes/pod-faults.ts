import { randomUUID } from 'node:crypto';
import type { PlannedFault } from '../../../nemesis/fault.ts';
import type { ArmedFault } from '../../../nemesis/inject/index.ts';
import { type ApiServer, ifThere, reasonOf, type Thing } from './api-server.ts';
import { type Experiment, span } from './experiment.ts';

/** A fault that asks the API server how it does. */
export interface PodFault extends Omit<ArmedFault, 'hit'> {
  /** Looks again; called once a second. */
  look(): Promise<void>;
  /** Takes the fault back for good. */
  restore(): Promise<void>;
}

/** Time in which a fault is seen; a short one is not taken back before that. */
const SIGHT_MS = 30_000;
const CHAOS = 'chaos-mesh.org/v1alpha1';

/** Objects that Wavetank has made for a cluster and not deleted; undefined without Chaos Mesh. */
export async function leftoversOf(api: ApiServer, cluster: string): Promise<Chaos[] | undefined> {
  const kinds: readonly Experiment['kind'][] = ['PodChaos', 'NetworkChaos', 'TimeChaos', 'IOChaos'];
  const lists = kinds.map((kind) => api.list<Chaos>(CHAOS, kind, `wavetank=${cluster}`));
  const found = await ifThere(Promise.all(lists));
  return found?.flat();
}

/** An object of Chaos Mesh. Its duration ends it should nobody be left to do so. */
export function objectFor(
  { kind, spec }: Experiment,
  { fault, atUs, untilUs }: PlannedFault,
  cluster: string,
): Chaos {
  const place = randomUUID().slice(0, 8);
  const name = `wavetank-${fault.replaceAll('_', '-')}-${place}`;
  const metadata = { name, labels: { wavetank: cluster } };
  const duration = span(untilUs - atUs);
  return { apiVersion: CHAOS, kind, metadata, spec: { ...spec, duration } };
}

export interface Chaos extends Thing {
  readonly spec: object;
  readonly status?: {
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
    readonly experiment?: {
      readonly containerRecords?: readonly {
        readonly events?: readonly { readonly type: string; readonly message?: string }[];
      }[];
    };
  };
}

/** A fault by Chaos Mesh: the object is gone once all that it did is taken back. */
export function chaosFault(api: ApiServer, object: Chaos, isBack: () => boolean): PodFault {
  const seenByMs = Date.now() + SIGHT_MS;
  let created: Promise<unknown> | undefined;
  let isInjected = false;
  let looksInVain = 0;
  let why = '';
  const restore = async (): Promise<void> => {
    await created;
    await api.delete(object);
  };
  return {
    restore,
    inject(): undefined {
      created = api.create(object).catch((error: unknown) => {
        why = reasonOf(error);
      });
    },
    heal() {
      // Whether it worked is seen by the next looks; the injector asks again.
      if (isInjected || Date.now() > seenByMs) restore().catch(() => undefined);
    },
    async look() {
      await created;
      const found = await api.read(object);
      looksInVain = found === undefined ? looksInVain + 1 : 0;
      if (found === undefined) return;
      const { conditions = [], experiment } = found.status ?? {};
      isInjected = conditions.some((one) => one.type === 'AllInjected' && one.status === 'True');
      const events = experiment?.containerRecords?.flatMap((record) => record.events ?? []) ?? [];
      why = isInjected ? '' : (events.findLast(({ type }) => type === 'Failed')?.message ?? '');
    },
    inForce: () => isInjected,
    // The pods are looked at after the object: their states are known by its second look.
    isOver: () => looksInVain > 1 && isBack(),
    trouble: () => why,
  };
}

/** A kill without Chaos Mesh: the pod is deleted, and again whenever it comes back. */
export function deletedPod(api: ApiServer, name: string, isBack: () => boolean): PodFault {
  const seenByMs = Date.now() + SIGHT_MS;
  let hasEnded = false;
  const look = async (): Promise<void> => {
    // Without any grace, a second pod could begin beside the first.
    if (!hasEnded) await api.delete({ apiVersion: 'v1', kind: 'Pod', metadata: { name } }, 1);
  };
  return {
    look,
    inject: () => void look().catch(() => undefined),
    heal() {
      hasEnded ||= !isBack() || Date.now() > seenByMs;
    },
    async restore() {
      hasEnded = true;
    },
    inForce: () => !isBack(),
    isOver: () => hasEnded && isBack(),
  };
}
