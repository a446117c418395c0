import { randomUUID } from 'node:crypto';
import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import { type ApiServer, ifFound, type Resource, reasonOf } from './api-server.ts';
import { CHAOS_API, CHAOS_KINDS, type Experiment, goDuration } from './experiment.ts';

/** Time that Chaos Mesh gets to inject a fault. A shorter fault is extended until it has. */
export const INJECTION_LIMIT_MS = 30_000;

export interface Chaos extends Resource {
  readonly spec: object;
  readonly status?: {
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
    readonly experiment?: {
      readonly containerRecords?: readonly {
        readonly injectedCount?: number;
        readonly events?: readonly { readonly type: string; readonly message?: string }[];
      }[];
    };
  };
}

/** The objects that Wavetank has created for a cluster; undefined without Chaos Mesh. */
export async function listChaos(api: ApiServer, cluster: string): Promise<Chaos[] | undefined> {
  const lists = CHAOS_KINDS.map((kind) => api.list<Chaos>(CHAOS_API, kind, `wavetank=${cluster}`));
  return (await ifFound(Promise.all(lists)))?.flat();
}

/**
 * Wavetank ends a fault by deleting its object; `duration` ends it if Wavetank is killed. Chaos
 * Mesh counts that from the creation time, in whole seconds, so without a margin a short fault
 * could expire before it is injected. A `container-kill` runs once, and ignores its duration.
 */
export function chaosFor(experiment: Experiment, planned: PlannedFault, cluster: string): Chaos {
  const { fault, atUs, untilUs } = planned;
  const name = `wavetank-${fault.replaceAll('_', '-')}-${randomUUID().slice(0, 8)}`;
  const duration = goDuration(untilUs - atUs + INJECTION_LIMIT_MS * 1000);
  return {
    apiVersion: CHAOS_API,
    kind: experiment.kind,
    metadata: { name, labels: { wavetank: cluster } },
    spec: { ...experiment.spec, duration },
  };
}

/** One Chaos Mesh object, from its creation to its deletion. */
export class ChaosObject {
  /** Whether Chaos Mesh has reported it as injected, now or earlier. */
  wasInjected = false;
  /** Whether it does not exist. Chaos Mesh keeps an object until its fault is undone. */
  isGone = false;
  /** Why it has not been injected, or not been deleted. */
  problem = 'Chaos Mesh has not processed its object: check that the controller manager runs';
  private readonly creation: Promise<unknown>;

  constructor(
    private readonly api: ApiServer,
    private readonly object: Chaos,
  ) {
    this.creation = api.create(object).catch((error: unknown) => {
      this.problem = reasonOf(error);
    });
  }

  async poll(): Promise<void> {
    await this.creation;
    const current = await this.api.read(this.object);
    this.isGone = current === undefined;
    const { conditions = [], experiment } = current?.status ?? {};
    const records = experiment?.containerRecords ?? [];
    const has = (type: string, status: string): boolean =>
      conditions.some((each) => each.type === type && each.status === status);
    // The condition is withdrawn when the duration has passed; the counts stay.
    const isCounted = records.length > 0 && records.every((each) => Boolean(each.injectedCount));
    this.wasInjected ||= has('AllInjected', 'True') || isCounted;
    const events = records.flatMap((record) => record.events ?? []);
    const failure = events.findLast(({ type }) => type === 'Failed')?.message;
    if (failure !== undefined) this.problem = `Chaos Mesh: ${failure}`;
    else if (this.wasInjected) this.problem = '';
    else if (has('Selected', 'False')) this.problem = 'Chaos Mesh selected no pod';
  }

  async delete(): Promise<void> {
    await this.creation;
    await this.api.delete(this.object).catch((error: unknown) => {
      this.problem = reasonOf(error);
      throw error;
    });
  }
}
