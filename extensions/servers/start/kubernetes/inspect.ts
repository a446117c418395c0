import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import { isRole } from '../../../../nemesis/faults/targets.ts';
import type { FaultPlan } from '../../../../nemesis/plan/plan.ts';
import type { PdApi } from '../../connect/pd-api.ts';
import { cannotInject, type Diagnosis, failed, ok } from '../../fault/diagnosis.ts';
import { isSupportedBy, simulatedOnly } from '../../fault/fault-support.ts';
import { type ApiServer, reasonOf } from './api-server.ts';
import { chaosFor } from './chaos-object.ts';
import { experimentFor } from './experiment.ts';
import type { FoundCluster } from './pods.ts';

/** Checks of a cluster on Kubernetes that change nothing in it. */

type Permission = readonly [group: string, resource: string, verbs: readonly string[]];

const TO_RUN: readonly Permission[] = [
  ['', 'pods/log', ['get']],
  ['', 'pods/portforward', ['get']],
];
/** From Kubernetes 1.35, a port-forward over WebSocket needs this too. */
const TO_FORWARD: Permission = ['', 'pods/portforward', ['create']];
const FORWARD_CREATES_FROM = 35;
const TO_INJECT: Permission = [
  'coordination.k8s.io',
  'leases',
  ['get', 'create', 'update', 'delete'],
];
const TO_KILL: Permission = ['', 'pods', ['delete']];

export interface Inspected {
  readonly api: ApiServer;
  readonly cluster: FoundCluster;
  readonly pd: PdApi;
  readonly hasChaosMesh: boolean;
}

export async function inspectPermissions(
  inspected: Inspected,
  plan: FaultPlan,
): Promise<Diagnosis> {
  const { api } = inspected;
  const permissions = permissionsFor(inspected, plan);
  const minor = await api.minorVersion().catch(() => FORWARD_CREATES_FROM);
  if (minor >= FORWARD_CREATES_FROM) permissions.push(TO_FORWARD);
  const checks = permissions.flatMap(([group, name, verbs]) =>
    verbs.map(async (verb) => {
      const [resource = '', subresource = ''] = name.split('/');
      return (await api.isAllowed({ group, resource, subresource, verb })) ? [] : `${verb} ${name}`;
    }),
  );
  const missing = (await Promise.all(checks)).flat();
  const subject = 'Kubernetes permissions';
  if (missing.length === 0) return ok(subject, 'all that the run needs are granted');
  const remedy = `add that to its Role in namespace ${api.namespace}`;
  return failed(subject, `the account may not ${missing.join(', ')}: ${remedy}`);
}

function permissionsFor({ cluster, hasChaosMesh }: Inspected, { faults }: FaultPlan): Permission[] {
  const permissions = [...TO_RUN];
  if (faults.length > 0) permissions.push(TO_INJECT);
  if (faults.some(({ fault }) => fault === 'kill')) permissions.push(TO_KILL);
  const kinds = faults.flatMap((planned) => {
    const experiment = experimentFor(withAnyMember(planned), cluster);
    return hasChaosMesh && typeof experiment !== 'string' ? experiment.kind.toLowerCase() : [];
  });
  for (const kind of new Set(kinds)) {
    permissions.push(['chaos-mesh.org', kind, ['get', 'create', 'delete']]);
  }
  return permissions;
}

/** The faults that cannot be injected. One of each kind is submitted as a dry run. */
export async function inspectFaults(
  inspected: Inspected,
  { faults }: FaultPlan,
): Promise<Diagnosis[]> {
  const tried = new Set<string>();
  const diagnoses: Diagnosis[] = [];
  for (const planned of faults) {
    let problem = staticProblem(inspected, planned);
    const kind = `${planned.fault} ${isRole(planned.target)}`;
    if (problem === undefined && !tried.has(kind)) {
      tried.add(kind);
      problem = await dryRun(inspected, planned).catch(reasonOf);
    }
    if (problem !== undefined) diagnoses.push(cannotInject(planned, problem));
  }
  return diagnoses;
}

function staticProblem({ cluster, hasChaosMesh }: Inspected, planned: PlannedFault) {
  const { fault, target } = planned;
  const refusal = simulatedOnly(planned);
  if (refusal !== undefined) return refusal;
  if (isSupportedBy('pd', fault)) return undefined;
  const nodes = cluster.members.map(({ name }) => name);
  const isKnown = isRole(target) || target.split(',').every((node) => nodes.includes(node));
  if (!isKnown) return `expected one of ${nodes.join(', ')}`;
  const experiment = experimentFor(withAnyMember(planned), cluster);
  if (typeof experiment === 'string') return `Chaos Mesh does not support it: ${experiment}`;
  if (hasChaosMesh || fault === 'kill') return undefined;
  return 'Chaos Mesh is not installed, and without it pods can only be killed';
}

async function dryRun({ api, cluster, pd, hasChaosMesh }: Inspected, planned: PlannedFault) {
  if (isRole(planned.target)) await pd.leader();
  const experiment = experimentFor(withAnyMember(planned), cluster);
  if (typeof experiment === 'string' || !hasChaosMesh) return undefined;
  await api.create(chaosFor(experiment, planned, cluster.cluster), 'dry run');
  return undefined;
}

/** Any PD member can stand for the one that will have the role. */
function withAnyMember(planned: PlannedFault): PlannedFault {
  return isRole(planned.target) ? { ...planned, target: 'pd-0' } : planned;
}
