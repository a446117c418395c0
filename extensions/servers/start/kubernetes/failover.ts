import { groupBy } from '../../../../base/group-by.ts';
import { SECOND_US } from '../../../../base/time-units.ts';
import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import { FAULT_KINDS } from '../../../../nemesis/faults/fault-kinds.ts';
import { type Diagnosis, failed, ok, warning } from '../../fault/diagnosis.ts';
import type { Intent } from '../servers.ts';
import { type ApiServer, type Resource, reasonOf } from './api-server.ts';
import { COMPONENTS, componentOf, type OperatedCluster, type PodComponent } from './operators.ts';

/**
 * TiDB Operator v1 replaces a member that has been unhealthy for five minutes, unless
 * `maxFailoverCount` is 0. It does not undo that when the fault ends.
 */

const MINUTE_US = 60 * SECOND_US;
/** A server is unhealthy for a while after its fault, until it has restarted. */
const RESTART_US = MINUTE_US;

const FAILOVER: Readonly<Record<PodComponent, { minutes: number; consequence: string }>> = {
  pd: { minutes: 5, consequence: 'deletes the member and its volumes' },
  tidb: { minutes: 5, consequence: 'adds a pod' },
  // PD first takes 30 minutes to declare the store down.
  tikv: { minutes: 35, consequence: 'adds a store, and keeps it' },
};

interface TidbCluster extends Resource {
  readonly spec?: Partial<Record<PodComponent, { readonly maxFailoverCount?: number }>>;
}

/** Fails if a fault could make the operator delete PD's volumes, and warns of other failovers. */
export async function inspectFailover(
  api: ApiServer,
  { operator, cluster, namespace }: OperatedCluster,
  intent: Intent,
): Promise<Diagnosis[]> {
  const components = Object.keys(COMPONENTS) as PodComponent[];
  const atRisk = components.filter((component) => mayTriggerFailover(component, intent));
  if (operator !== 'v1' || atRisk.length === 0) return [];
  const wanted = { apiVersion: 'pingcap.com/v1alpha1', kind: 'TidbCluster' };
  let unreadable = 'it does not exist';
  const found = await api
    .read<TidbCluster>({ ...wanted, metadata: { name: cluster } })
    .catch((error: unknown) => {
      unreadable = reasonOf(error);
    });
  return atRisk.map((component) => {
    const subject = `failover of ${component}`;
    if (found?.spec?.[component]?.maxFailoverCount === 0) return ok(subject, 'disabled');
    const { minutes, consequence } = FAILOVER[component];
    const patch = JSON.stringify({ spec: { [component]: { maxFailoverCount: 0 } } });
    const detail =
      `a fault may keep a member down for ${minutes} min, after which TiDB Operator v1 ${consequence}: ` +
      `run kubectl patch tidbcluster ${cluster} --namespace ${namespace} --type merge --patch '${patch}'` +
      (found ? '' : `, and let Wavetank read the TidbCluster (${unreadable})`);
    return component === 'pd' ? failed(subject, detail) : warning(subject, detail);
  });
}

function mayTriggerFailover(component: PodComponent, { plan, isSample = false }: Intent): boolean {
  const outages = plan.faults
    .filter(({ fault }) => FAULT_KINDS[fault].impact !== 'mild')
    .flatMap((fault) => fault.target.split(',').map((target) => ({ ...fault, target })));
  const limitUs = FAILOVER[component].minutes * MINUTE_US;
  // A soak picks its targets at random, and its faults last up to five minutes.
  if (isSample) return outages.length > 0 && limitUs <= 5 * MINUTE_US;
  const own = outages.filter(({ target }) => componentOf(target) === component);
  const byNode = [...groupBy(own, ({ target }) => target).values()];
  return byNode.some((faults) => longestOutageUs(faults) >= limitUs);
}

/** Faults that follow each other before the server has restarted make one outage. */
function longestOutageUs(faults: readonly PlannedFault[]): number {
  let longestUs = 0;
  let fromUs = 0;
  let untilUs = Number.NEGATIVE_INFINITY;
  for (const fault of faults.toSorted((a, b) => a.atUs - b.atUs)) {
    if (fault.atUs > untilUs) fromUs = fault.atUs;
    untilUs = Math.max(untilUs, fault.untilUs + RESTART_US);
    longestUs = Math.max(longestUs, untilUs - fromUs);
  }
  return longestUs;
}
