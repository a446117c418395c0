import { spawnSync } from 'node:child_process';
import type { PlannedFault } from '../../../nemesis/fault.ts';
import type { ArmedFault } from '../../../nemesis/inject/index.ts';
import type { Plan } from '../../../nemesis/plan.ts';
import { UsageError } from '../../settings/usage-error.ts';
import { isByPd } from '../pd/pd-faults.ts';
import { ON_TIME } from './client-link.ts';
import { type ClusterFile, serversIn } from './cluster-file.ts';
import type { ServerProcess } from './server-process.ts';

/** Starts in a row that end by themselves before a server is given up. */
const FAILED_STARTS = 30;

type Fault = (
  server: ServerProcess,
  restart: () => void,
  planned: PlannedFault,
) => Omit<ArmedFault, 'hit'>;

/** Faults that can hit any server. All others are refused before the run begins. */
export const PROCESS_FAULTS: Readonly<Record<string, Fault>> = {
  kill: (server, restart) => ({
    state: `process of ${server.name}`,
    inject: () => void server.kill(),
    heal: restart,
    inForce: () => server.pid === undefined,
    isOver: () => server.pid !== undefined && server.pulse.answers,
    isHopeless: () => server.failedStarts >= FAILED_STARTS,
  }),
  pause: (server) => ({
    state: `process of ${server.name}`,
    inject: () => void server.signal('SIGSTOP'),
    heal: () => server.signal('SIGCONT'),
    inForce: () => processState(server.pid) === 'T',
    isOver: () => processState(server.pid) !== 'T' && server.pulse.answers,
  }),
  partition: (server) => ({
    inject: () => void server.ask('cut-off'),
    heal: () => void server.ask('rejoin'),
    inForce: () => !server.pulse.answers,
    isOver: () => server.asked !== 'cut-off' && server.pulse.answers,
  }),
  clog: ({ link, pulse, name }) => ({
    state: `clients of ${name}`,
    inject: () => void link.hold(),
    heal: () => link.release(),
    inForce: () => !pulse.answers || (link.isHeld && pulse.isLate),
    isOver: () => !link.isHeld && pulse.answers,
  }),
  delay: ({ link, pulse, name }, _, { parameters }) => {
    const { latencyUs, jitterUs, correlation } = parameters;
    const latencyMs = Number(latencyUs) / 1000;
    const jitterMs = Number(jitterUs) / 1000;
    return {
      state: `latency of clients of ${name}`,
      inject(): undefined {
        link.lateness = { latencyMs, jitterMs, correlation: Number(correlation) / 100 };
      },
      heal: () => {
        link.lateness = ON_TIME;
      },
      inForce: () =>
        link.lateness !== ON_TIME && (!pulse.answers || pulse.tookMs >= latencyMs - jitterMs),
      isOver: () => link.lateness === ON_TIME && pulse.answers,
    };
  },
};
/** Those that are done to the clients' connections: a server that has none is refused. */
const ON_CLIENTS = ['clog', 'delay'];

/** Why a fault that the simulated cluster knows cannot be done to processes. */
const REASONS: Readonly<Record<string, string>> = {
  power_cut: 'writes handed to the kernel survive every signal: use kill',
  skew: 'the processes of a machine share its clock',
  strobe: 'the processes of a machine share its clock',
};
const NO_REASON = 'Wavetank has no hand on their network, disks and schedulers';

/** Throws a `UsageError` for the first fault of a plan that cannot be done to these servers. */
export function demandFeasible({ faults }: Plan, file: ClusterFile): void {
  for (const planned of faults) {
    const { fault, target, parameters } = planned;
    const kind = file.servers[target.replace(/-\d+$/, '')];
    const refuse = (why: string): never => {
      throw new UsageError(`cannot inject ${fault} into ${target}, a real process: ${why}`);
    };
    if (isByPd(planned, file['pd-api'] !== undefined, refuse)) continue;
    if (kind === undefined) refuse(`expected one of ${serversIn(file).map(({ name }) => name)}`);
    if (PROCESS_FAULTS[fault] === undefined) refuse(REASONS[fault] ?? NO_REASON);
    if (ON_CLIENTS.includes(fault) && !kind?.ports.includes('sql')) {
      refuse('only the connections of clients can be held or delayed, and it has no port sql');
    }
    if (fault !== 'partition') continue;
    const { direction, from } = parameters;
    if (kind?.['cut-off'] === undefined) refuse('its file has no cut-off and rejoin');
    if (direction !== 'both' || from !== undefined) {
      refuse('it can be cut off from all others in both directions only');
    }
  }
}

/** The state of a process as `ps` prints it: `T` is stopped; empty when there is none. */
function processState(pid: number | undefined): string {
  if (pid === undefined) return '';
  const { stdout } = spawnSync('ps', ['-o', 'state=', '-p', String(pid)]);
  return String(stdout ?? '').trim();
}
