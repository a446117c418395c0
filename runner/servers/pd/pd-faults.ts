import { setTimeout as sleep } from 'node:timers/promises';
import type { PlannedFault } from '../../../nemesis/fault.ts';
import { integerParameter, stringParameter } from '../../../nemesis/inject/handler.ts';
import type { ArmedFault } from '../../../nemesis/inject/index.ts';
import type { FaultPlan } from '../../../nemesis/plan.ts';
import { cannotInject, type Diagnosis, ok, subjectOf, warning } from '../diagnosis.ts';
import {
  faultsSupportedBy,
  isSupportedBy,
  type SupportedBy,
  sampleFault,
} from '../fault-support.ts';
import type { PdApi, PdRegion } from './pd-api.ts';

const RETRY_MS = 1000;

const PD_FAULTS: Readonly<
  Record<SupportedBy<'pd'>, (pd: PdApi, planned: PlannedFault) => ArmedFault>
> = { scheduler, region_operation: regionOperation };

export const NO_PD_API = "the file has no pd-api: add the address of PD's HTTP API";

/** Undefined for a fault that PD does not inject. */
export function armPdFault(pd: PdApi | undefined, planned: PlannedFault): ArmedFault | undefined {
  const { fault } = planned;
  return pd && isSupportedBy('pd', fault) ? PD_FAULTS[fault](pd, planned) : undefined;
}

export function samplePdFaults(): PlannedFault[] {
  return faultsSupportedBy('pd').map((fault) => sampleFault(fault, 'pd'));
}

/** Checks that PD responds if the plan needs it, and does not run the plan's schedulers yet. */
export async function inspectPd(
  pd: PdApi | undefined,
  { faults }: FaultPlan,
): Promise<Diagnosis[]> {
  const byPd = faults.filter(({ fault }) => isSupportedBy('pd', fault));
  if (pd === undefined || byPd.length === 0) return [];
  let running: ReadonlySet<string>;
  try {
    running = await pd.preexistingSchedulers();
  } catch (error) {
    return byPd.map((fault) => cannotInject(fault, (error as Error).message));
  }
  const warnings = [...running].flatMap((name) => {
    const fault = byPd.find(({ parameters: { scheduler } }) => scheduler === name);
    const detail =
      `PD already runs ${name}, so this fault cannot take effect: ` +
      `leave it out, or run pd-ctl scheduler remove ${name}`;
    return fault ? [{ ...warning(subjectOf(fault), detail), fault }] : [];
  });
  return [ok('PD', 'its HTTP API responds'), ...warnings];
}

/**
 * Repeats a request to PD until it succeeds or the fault ends: PD may have no leader for a while.
 */
class RetriedRequest {
  hasSucceeded = false;
  isPending = false;
  error = '';
  private isCancelled = false;

  constructor(private readonly request: () => Promise<void>) {}

  async start(): Promise<void> {
    while (!this.hasSucceeded && !this.isCancelled) {
      await this.attempt();
      if (!this.hasSucceeded) await sleep(RETRY_MS, undefined, { ref: false });
    }
  }

  cancel(): void {
    this.isCancelled = true;
  }

  async attempt(): Promise<void> {
    if (this.isPending) return;
    this.isPending = true;
    try {
      await this.request();
      this.hasSucceeded = true;
      this.error = '';
    } catch (error) {
      this.error = (error as Error).message;
    }
    this.isPending = false;
  }
}

/** Adds a scheduler to PD, and removes it again. */
function scheduler(pd: PdApi, planned: PlannedFault): ArmedFault {
  const name = stringParameter(planned, 'scheduler');
  const addition = new RetriedRequest(() => pd.addScheduler(name));
  const removal = new RetriedRequest(() => pd.removeScheduler(name));
  return {
    hit: planned.target,
    state: `scheduler ${name}`,
    inject: () => void addition.start(),
    heal() {
      addition.cancel();
      // The injector calls this again until the fault is over.
      if (!addition.isPending) void removal.attempt();
    },
    isActive: () => addition.hasSucceeded,
    isOver: () => removal.hasSucceeded,
    trouble: () => removal.error || addition.error,
  };
}

/** A key in the region that tipocket works on: the first one of a cluster with tables. */
const KEY = '0';

/** Has PD start one operator on the first region. It takes effect only if PD accepts it. */
function regionOperation(pd: PdApi, planned: PlannedFault): ArmedFault {
  const operation = stringParameter(planned, 'operation');
  let effect = '';
  let hasEnded = false;
  const request = new RetriedRequest(async () => {
    if ('region' in planned.parameters) throw new Error('only the first region is supported');
    const operator = await operatorFor(pd, operation, integerParameter(planned, 'pick', 0));
    if (!operator) throw new Error(`no store or region is eligible for ${operation}`);
    await pd.addOperator(operator);
    effect = `${operator.name} of region ${operator.region_id ?? operator.source_region_id}`;
  });
  return {
    hit: planned.target,
    inject: () => void request.start(),
    heal() {
      request.cancel();
      hasEnded = !request.isPending;
    },
    isActive: () => request.hasSucceeded,
    isOver: () => hasEnded,
    trouble: () => request.error,
    effect: () => effect,
  };
}

/**
 * The request body for an operation on the first region. `pick` selects among the eligible stores
 * or regions; undefined if there is none.
 */
async function operatorFor(pd: PdApi, operation: string, pick: number) {
  const region = await pd.regionOf(KEY);
  const { id, leader } = region;
  const picked = <T>(choices: readonly T[]): T | undefined => choices[pick % choices.length];
  if (operation === 'transfer-leader') {
    const to = picked(storesOf(region).filter((store) => store !== leader?.store_id));
    return to === undefined ? undefined : { name: operation, region_id: id, to_store_id: to };
  }
  if (operation === 'merge-with-sibling') {
    const target = picked(await pd.siblings(region));
    return target && { name: 'merge-region', source_region_id: id, target_region_id: target.id };
  }
  if (operation !== 'move-region' && operation !== 'move-neighbour-in') {
    return { name: 'split-region', region_id: id, policy: 'approximate' };
  }
  for (const moved of operation === 'move-region' ? [region] : await pd.siblings(region)) {
    const current = storesOf(moved);
    const isNew = (store: number): boolean => !current.includes(store);
    const from = picked(current);
    const to =
      moved === region ? picked((await pd.storesUp()).filter(isNew)) : storesOf(region).find(isNew);
    if (from === undefined || to === undefined) continue;
    return { name: 'transfer-peer', region_id: moved.id, from_store_id: from, to_store_id: to };
  }
  return undefined;
}

function storesOf({ peers = [] }: PdRegion): number[] {
  return peers.flatMap(({ store_id: store }) => store ?? []);
}
