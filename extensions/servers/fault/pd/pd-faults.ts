import { formatFlags } from '../../../../base/format-command.ts';
import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import { stringParameter } from '../../../../nemesis/inject/handler.ts';
import type { ArmedFault } from '../../../../nemesis/inject/index.ts';
import type { FaultPlan } from '../../../../nemesis/plan/plan.ts';
import type { PdApi } from '../../connect/pd-api.ts';
import { cannotInject, type Diagnosis, ok, subjectOf, warning } from '../diagnosis.ts';
import {
  faultsSupportedBy,
  isSupportedBy,
  type SupportedBy,
  sampleFault,
} from '../fault-support.ts';
import { regionOperation } from './region-operation.ts';
import { RetriedRequest } from './retried-request.ts';

const PD_FAULTS: Readonly<
  Record<SupportedBy<'pd'>, (pd: PdApi, planned: PlannedFault, regionId?: string) => ArmedFault>
> = { scheduler, region_operation: regionOperation };

const NO_PD_API = "the file has no pd-api: add the address of PD's HTTP API";

/** Undefined for a fault that PD does not inject. */
export function armPdFault(
  pd: PdApi | undefined,
  planned: PlannedFault,
  regionId?: string,
): ArmedFault | undefined {
  const { fault } = planned;
  return pd && isSupportedBy('pd', fault) ? PD_FAULTS[fault](pd, planned, regionId) : undefined;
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
  return [ok('PD', 'its HTTP API responds'), ...warnings, ...(await lackOfStores(pd, byPd))];
}

/** Warns of a scheduler that needs a store without a replica, if there is none. */
async function lackOfStores(pd: PdApi, faults: readonly PlannedFault[]): Promise<Diagnosis[]> {
  const fault = faults.find(
    ({ parameters: { scheduler } }) => scheduler === 'shuffle-region-scheduler',
  );
  const sizes =
    fault && (await Promise.all([pd.stores(), pd.maxReplicas()]).catch(() => undefined));
  if (!fault || !sizes || sizes[0].length > sizes[1]) return [];
  return [{ ...warning('shuffle-region-scheduler', noSpareStore(sizes[1])), fault }];
}

export function noSpareStore(replicas: number): string {
  return `no peer can move, because every store has every region: use ${replicas + 1} stores (${formatFlags({ 'tikv-replicas': replicas + 1 })})`;
}

/** Why a fault of PD cannot be injected into the servers of a file; undefined if it can. */
export function pdProblem(api: string | undefined): string | undefined {
  return api === undefined ? NO_PD_API : undefined;
}

/** Adds a scheduler to PD, and removes it again. */
function scheduler(pd: PdApi, planned: PlannedFault): ArmedFault {
  const name = stringParameter(planned, 'scheduler');
  const addition = new RetriedRequest(() => pd.addScheduler(name));
  const removal = new RetriedRequest(() => pd.removeScheduler(name));
  return {
    hit: name,
    needsCluster: true,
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
