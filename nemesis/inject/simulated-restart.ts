import { processFault } from './cluster-faults.ts';
import { type FaultHandler, type FaultHost, onNode } from './handler.ts';
import { type Eviction, NO_EVICTION, plannedRestart } from './planned-restart.ts';

/** A simulated process has no signal handler, so SIGTERM ends it at once. */
export const stop: FaultHandler = processFault('kill');

export const restart: FaultHandler = onNode(({ id, kind }, host, planned, label) => {
  const stopping = stop(host, planned, label);
  if (typeof stopping === 'string') return stopping;
  const evict = { tikv: ofStore, pd: ofMember, tidb: () => NO_EVICTION }[kind];
  return plannedRestart(stopping, evict(host, id), () => host.nowUs());
});

function ofStore({ pdControl }: FaultHost, id: number): Eviction {
  const scheduler = `evict-leader-scheduler-${id}`;
  return {
    advance() {
      const leaders = pdControl.movableLeaders(id);
      if (leaders !== 0) pdControl.addScheduler(scheduler);
      return leaders;
    },
    remove() {
      if (pdControl.schedulers()?.includes(scheduler) === false) return true;
      pdControl.removeScheduler(scheduler);
      return false;
    },
  };
}

function ofMember(host: FaultHost, id: number): Eviction {
  return {
    advance() {
      const leader = host.pdLeader();
      const next = host.nodes().find((node) => node.kind === 'pd' && node.alive && node.id !== id);
      if (leader === undefined) return undefined;
      if (leader !== id || next === undefined) return 0;
      host.pdControl.transferLeader(next.id);
      return 1;
    },
    remove: () => host.pdLeader() !== undefined,
  };
}
