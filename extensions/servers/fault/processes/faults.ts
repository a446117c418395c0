import { spawnSync } from 'node:child_process';
import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import type { ArmedFault } from '../../../../nemesis/inject/index.ts';
import { NO_DELAY } from '../../connect/ordered-delivery.ts';
import type { ServerProcess } from '../../process/server-process.ts';
import { delayOf } from '../network/link-faults.ts';

/** A server is given up after so many failed starts in a row. */
export const MAX_FAILED_STARTS = 30;

type ProcessFault = (
  server: ServerProcess,
  restart: () => void,
  planned: PlannedFault,
) => Omit<ArmedFault, 'hit'>;

/** The faults on one process. With a proxy, `network/` injects the last three instead. */
export const PROCESS_FAULTS: Readonly<
  Record<'kill' | 'stop' | 'pause' | 'partition' | 'clog' | 'delay', ProcessFault>
> = {
  kill: (server, restart) => ({
    ...recovery(server, restart),
    inject: () => void server.kill(),
    isActive: () => server.pid === undefined,
  }),
  stop: (server, restart) => ({
    ...recovery(server, restart),
    inject() {
      // A process that is paused or still starting cannot be expected to exit cleanly.
      if (server.isPaused || !server.isServing) return `${server.name} is down`;
      if (server.isTraced) return `the clock of ${server.name} is being set`;
      return void server.terminate();
    },
    isActive: () => server.pid === undefined,
  }),
  pause: (server, restart) => ({
    ...recovery(server, restart),
    inject() {
      if (server.isKilled || server.pid === undefined) return `${server.name} is down`;
      if (server.isTraced) return `the clock of ${server.name} is being set`;
      return void server.signal('SIGSTOP');
    },
    isActive: () => isStopped(server.pid),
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
    const delay = delayOf(planned);
    const { latencyMs, jitterMs } = delay;
    return {
      state: `latency of clients of ${name}`,
      inject(): undefined {
        link.delay = delay;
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

/** A kill and a pause may overlap, and the one that ends last heals both. */
function recovery(
  server: ServerProcess,
  restart: () => void,
): Pick<ArmedFault, 'state' | 'heal' | 'isOver' | 'isHopeless'> {
  return {
    state: `process of ${server.name}`,
    heal() {
      if (server.isPaused) server.signal('SIGCONT');
      restart();
    },
    isOver: () => !server.isPaused && server.isServing,
    isHopeless: () => server.failedStarts >= MAX_FAILED_STARTS,
  };
}

/** On macOS, flags follow the letter of the state: a detached process that is stopped is `Ts`. */
function isStopped(pid: number | undefined): boolean {
  if (pid === undefined) return false;
  const { stdout } = spawnSync('ps', ['-o', 'state=', '-p', String(pid)]);
  return String(stdout ?? '')
    .trim()
    .startsWith('T');
}
