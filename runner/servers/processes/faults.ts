import { spawnSync } from 'node:child_process';
import type { PlannedFault } from '../../../nemesis/fault.ts';
import { parametersOf } from '../../../nemesis/fault-kinds.ts';
import type { ArmedFault } from '../../../nemesis/inject/index.ts';
import { HTTP_ENDPOINTS } from '../components.ts';
import {
  FAULT_SUPPORT,
  isSupportedBy,
  SHARED_CLOCK,
  type SupportedBy,
  simulatedOnly,
} from '../fault-support.ts';
import { keepUpProblem } from '../keep-up.ts';
import { pdProblem } from '../pd/pd-faults.ts';
import { NO_DELAY } from './client-link.ts';
import { type ClusterFile, serversIn, targetKindOf } from './cluster-file.ts';
import type { ServerProcess } from './server-process.ts';

/** A server is given up after so many failed starts in a row. */
const MAX_FAILED_STARTS = 30;

type ProcessFault = (
  server: ServerProcess,
  restart: () => void,
  planned: PlannedFault,
) => Omit<ArmedFault, 'hit'>;

/** Skews are in `clocks/`. */
export const PROCESS_FAULTS: Readonly<
  Record<Exclude<SupportedBy<'process'>, 'skew'>, ProcessFault>
> = {
  kill: (server, restart) => ({
    state: `process of ${server.name}`,
    inject: () => void server.kill(),
    heal: restart,
    isActive: () => server.pid === undefined,
    isOver: () => server.isServing,
    isHopeless: () => server.failedStarts >= MAX_FAILED_STARTS,
  }),
  pause: (server) => ({
    state: `process of ${server.name}`,
    inject: () => void server.signal('SIGSTOP'),
    heal: () => server.signal('SIGCONT'),
    isActive: () => processState(server.pid) === 'T',
    isOver: () => processState(server.pid) !== 'T' && server.probe.isHealthy,
  }),
  partition: (server) => ({
    inject: () => void server.changeMembership('cut-off'),
    heal: () => void server.changeMembership('rejoin'),
    isActive: () => !server.probe.isHealthy,
    isOver: () => server.membership !== 'cut-off' && server.probe.isHealthy,
  }),
  clog: ({ link, probe, name }) => ({
    state: `clients of ${name}`,
    inject: () => void link.hold(),
    heal: () => link.release(),
    isActive: () => !probe.isHealthy || (link.isHeld && probe.isOverdue),
    isOver: () => !link.isHeld && probe.isHealthy,
  }),
  delay: ({ link, probe, name }, _, planned) => {
    const { latencyUs, jitterUs, correlation } = parametersOf(planned);
    const latencyMs = Number(latencyUs) / 1000;
    const jitterMs = Number(jitterUs) / 1000;
    return {
      state: `latency of clients of ${name}`,
      inject(): undefined {
        link.delay = { latencyMs, jitterMs, correlation: Number(correlation) / 100 };
      },
      heal: () => {
        link.delay = NO_DELAY;
      },
      isActive: () =>
        link.delay !== NO_DELAY && (!probe.isHealthy || probe.latencyMs >= latencyMs - jitterMs),
      isOver: () => link.delay === NO_DELAY && probe.isHealthy,
    };
  },
};

/** Why a fault cannot be injected into the servers of a file; undefined if it can. */
export function processProblem(planned: PlannedFault, file: ClusterFile): string | undefined {
  const { fault, target, parameters } = planned;
  const refusal = simulatedOnly(planned);
  if (refusal !== undefined) return refusal;
  if (isSupportedBy('pd', fault)) return pdProblem(planned, file['pd-api']);
  const servers = serversIn(file);
  const { settings: kind, kind: kindName = '' } = servers.find(({ name }) => name === target) ?? {};
  if (kind === undefined) return `expected one of ${servers.map(({ name }) => name).join(', ')}`;
  if (!isSupportedBy('process', fault)) return FAULT_SUPPORT[fault].process;
  if (fault === 'skew') {
    const { port } = HTTP_ENDPOINTS[targetKindOf(kindName)] ?? {};
    if (port === undefined) return SHARED_CLOCK;
    return kind.ports.includes(port)
      ? undefined
      : `its clock is read over HTTP: name that port ${port}`;
  }
  if ((fault === 'clog' || fault === 'delay') && !kind.ports.includes('sql')) {
    return 'only client connections can be held or delayed, and it has no port named sql';
  }
  if (fault === 'delay' && 'from' in parameters) {
    return 'only client connections can be delayed: remove "from"';
  }
  if (fault === 'partition') {
    const { direction = 'both', from } = parameters;
    if (kind['cut-off'] === undefined) return 'its kind has no cut-off and rejoin statements';
    if (direction !== 'both' || from !== undefined) {
      return 'it can only be partitioned from all other servers, in both directions';
    }
  }
  const problem = keepUpProblem(file['keep-up'], servers.length);
  return problem && `keep-up: ${problem}`;
}

/** The state of a process as `ps` prints it (`T` is stopped); empty if there is none. */
function processState(pid: number | undefined): string {
  if (pid === undefined) return '';
  const { stdout } = spawnSync('ps', ['-o', 'state=', '-p', String(pid)]);
  return String(stdout ?? '').trim();
}
