/**
 * This folder injects each kind of fault into the simulated cluster, observes its effect, and heals
 * it. Each kind has a handler, which *arms* a fault by resolving its target. The injector
 * (`inject.ts`) then injects the fault, verifies that it has taken effect, waits for its duration,
 * heals it, and verifies that it is gone.
 */

import type { TriggerEvent } from '../../cluster/shared/trigger-event.ts';
import type { DiskFault } from '../../cluster/sim/disk.ts';
import type { PlannedFault } from '../faults/fault.ts';
import type { FaultName, WorkInFlight } from '../faults/fault-kinds.ts';
import { processFault, regionOperation, scaleOut, scheduler } from './cluster-faults.ts';
import { type EventPlace, placeOf } from './event-place.ts';
import {
  type ArmedFault,
  type FaultHandler,
  type FaultHost,
  integerParameter,
  type NotNow,
} from './handler.ts';
import {
  bridge,
  clog,
  delay,
  type Hardware,
  onClock,
  onHardware,
  packetFault,
  partition,
  point,
} from './imposed-faults.ts';
import { armOnInstance, type InstanceSurface, notAnInstance } from './instance-faults.ts';
import { restart, stop } from './simulated-restart.ts';

export type { ArmedFault, FaultHost, NotNow } from './handler.ts';

const DISK: Hardware<DiskFault> = { name: 'disk', unit: 'sync', of: (host, id) => host.disk(id) };

const HANDLERS: Readonly<Record<FaultName, FaultHandler>> = {
  kill: processFault('kill'),
  power_cut: processFault('powerCut'),
  stop,
  restart,
  pause: processFault('pause'),
  partition,
  bridge,
  clog,
  loss: packetFault('loss'),
  corrupt: packetFault('corrupt'),
  duplicate: packetFault('duplicate'),
  reorder: packetFault('reorder'),
  reset: packetFault('reset'),
  delay,
  skew: onClock,
  strobe: onClock,
  slow_disk: onHardware(DISK, 'slowed', (planned) => ({
    kind: 'slow' as const,
    factor: integerParameter(planned, 'factor', 1),
    latencyUs: integerParameter(planned, 'latencyUs', 0),
  })),
  stall_disk: onHardware(DISK, 'stalled', () => ({ kind: 'stall' })),
  scheduler,
  region_operation: regionOperation,
  scale_out: scaleOut,
  // A run carries it out itself, as a client: see `runner/phases/schema-faults.ts`.
  schema_change: () => 'no case is running whose table could be changed',
  point,
  cut: notAnInstance,
  black_hole: notAnInstance,
  deadlock: notAnInstance,
  quota_cancel: notAnInstance,
};

export type EventListener = (event: TriggerEvent, place: () => EventPlace | undefined) => void;

/** Where a plan is executed: the simulated cluster or real servers. */
export interface FaultSite extends Pick<FaultHost, 'nowUs' | 'at'> {
  /**
   * Resolves the target of a fault, or returns why that is not possible now.
   *
   * @param key identifies the region that a fault on regions aims at: see `EventPlace`
   */
  arm(planned: PlannedFault, label: string, key?: string): ArmedFault | NotNow;
  /** Subscribes to the events that faults can wait for; absent if the site reports none. */
  watch?: ((listener: EventListener) => void) | undefined;
  /** Real work is over before its event is read, so it is held until the result is called. */
  hold?(work: WorkInFlight): (() => void) | undefined;
  /** Called with whether any fault that is not mild is active. */
  disturbed?(isNow: boolean): void;
  /**
   * How long an injected fault may take to become visible, µs: real processes do not exit at once.
   */
  readonly settleUs: number;
}

/** The simulated cluster, which shows the effect of a fault at once. */
export function simulatedSite(
  host: FaultHost,
  instances: readonly InstanceSurface[] = [],
): FaultSite {
  return {
    nowUs: () => host.nowUs(),
    at: (timeUs, action) => host.at(timeUs, action),
    settleUs: 0,
    disturbed: (isNow) => host.disturbed(isNow),
    watch: (listener) =>
      host.watch((event, id, subject) => listener(event, () => placeOf(host, id, subject))),
    arm(planned, label, key) {
      const instance = instances.find(({ name }) => name === planned.target);
      if (instance !== undefined) return armOnInstance(instance, planned, label);
      return HANDLERS[planned.fault](host, planned, label, key);
    },
  };
}
