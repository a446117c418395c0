import { FAILPOINT_PORT } from '../../../../nemesis/faults/client-failpoints.ts';
import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import { REGION_LEADER, THERE } from '../../../../nemesis/faults/trigger-events.ts';
import { HTTP_ENDPOINTS } from '../../connect/components.ts';
import {
  type ClusterFile,
  type ServerKind,
  serversIn,
  targetKindOf,
} from '../../process/cluster-file.ts';
import { pointProblem } from '../failpoints/point-problem.ts';
import { FAULT_SUPPORT, isSupportedBy, SHARED_CLOCK, simulatedOnly } from '../fault-support.ts';
import { keepUpProblem } from '../keep-up.ts';
import { isLinkFault } from '../network/link-faults.ts';
import { pdProblem } from '../pd/pd-faults.ts';
import { withRoles } from '../pd/pd-roles.ts';

const NO_PROXY = 'the servers connect directly: on Linux, add "proxy: true" to their file';

/** Servers of one kind are alike, so the first stands for the one at which an event happens. */
const AIMS: Readonly<Record<string, string>> = { [THERE]: 'tidb-0', [REGION_LEADER]: 'tikv-0' };

/** Why a fault cannot be injected into the servers of a file; undefined if it can. */
export function processProblem(planned: PlannedFault, file: ClusterFile): string | undefined {
  const { fault, target } = planned;
  const { tidb } = file.servers;
  const hasPoints = tidb?.ports.includes(FAILPOINT_PORT);
  const refusal = hasPoints ? pointProblem(planned) : simulatedOnly(planned);
  if (refusal !== undefined || fault === 'point') return refusal;
  if (isSupportedBy('pd', fault)) return pdProblem(file['pd-api']);
  if (fault === 'scale_out') return scalingProblem(target, file);
  const member = file['pd-api'] && 'pd-0';
  const resolved = withRoles({ ...planned, target: AIMS[target] ?? target }, () => member);
  return resolved ? problemOnServers(resolved, file) : pdProblem(undefined);
}

function scalingProblem(component: string, file: ClusterFile): string | undefined {
  if (component === 'pd') return 'the members of PD are fixed';
  return component in file.servers ? pdProblem(file['pd-api']) : `the file has no ${component}`;
}

function problemOnServers(planned: PlannedFault, file: ClusterFile): string | undefined {
  const { fault, target } = planned;
  const servers = serversIn(file);
  const [first] = file.proxy ? target.split(',') : [target];
  const server = servers.find(({ name }) => name === first);
  if (server === undefined) return `expected one of ${servers.map(({ name }) => name).join(', ')}`;
  if (!isSupportedBy('process', fault)) return FAULT_SUPPORT[fault].process;
  if (fault === 'skew' || fault === 'strobe') return clockProblem(server.kind, server.settings);
  const ofNetwork = isLinkFault(fault) && !file.proxy && withoutProxy(planned, server.settings);
  const ofLimit = keepUpProblem(file['keep-up'], servers.length);
  return ofNetwork || (ofLimit && `keep-up: ${ofLimit}`);
}

function clockProblem(kindName: string, { ports }: ServerKind): string | undefined {
  const { port } = HTTP_ENDPOINTS[targetKindOf(kindName)] ?? {};
  if (port === undefined) return SHARED_CLOCK;
  return ports.includes(port) ? undefined : `its clock is read over HTTP: name that port ${port}`;
}

function withoutProxy({ fault, parameters }: PlannedFault, kind: ServerKind): string | undefined {
  const { direction = 'both', from } = parameters;
  if (fault === 'bridge' || fault === 'reset') return NO_PROXY;
  if (fault === 'partition') {
    if (kind['cut-off'] === undefined) return 'its kind has no cut-off and rejoin statements';
    return direction === 'both' && from === undefined
      ? undefined
      : 'it can only be partitioned from all other servers, in both directions';
  }
  if (!kind.ports.includes('sql'))
    return 'only client connections can be held or delayed, and it has no port named sql';
  return from === undefined ? undefined : 'only client connections can be delayed: remove "from"';
}
