/**
 * How each kind of fault is done, undone, and seen. A handler arms a fault: it finds out whom the
 * fault will hit and how that could be seen; the injector (`inject.ts`) then injects it,
 * looks, waits, heals it and looks again. A new kind of fault is one line here.
 */

import type { Moment } from '../../cluster/shared/moment.ts';
import type { PlannedFault } from '../fault.ts';
import type { FaultName } from '../fault-kinds.ts';
import { processFault, regionOperation, scaleOut, scheduler } from './cluster-faults.ts';
import {
  type ArmedFault,
  type FaultHandler,
  type FaultHost,
  type NotNow,
  wholeOf,
} from './handler.ts';
import { bridge, clog, delay, onClock, onDisk, partition, striking } from './imposed-faults.ts';

export type { ArmedFault, FaultHost, NotNow } from './handler.ts';

const HANDLERS: Readonly<Record<FaultName, FaultHandler>> = {
  kill: processFault('kill'),
  power_cut: processFault('powerCut'),
  pause: processFault('pause'),
  partition,
  bridge,
  clog,
  loss: striking('loss'),
  corrupt: striking('corrupt'),
  duplicate: striking('duplicate'),
  reorder: striking('reorder'),
  reset: striking('reset'),
  delay,
  skew: onClock,
  strobe: onClock,
  slow_disk: onDisk('slowed', (planned) => ({ kind: 'slow', factor: wholeOf(planned, 'factor') })),
  stall_disk: onDisk('held up', () => ({ kind: 'stall' })),
  scheduler,
  region_operation: regionOperation,
  scale_out: scaleOut,
};

/** Where a plan is carried out. */
export interface FaultSite extends Pick<FaultHost, 'nowUs' | 'at'> {
  /** Finds out whom a fault will hit; or why that cannot be said now. */
  arm(planned: PlannedFault, label: string): ArmedFault | NotNow;
  /**
   * Tells of events that faults can wait for, and of the node of each; absent: nobody sees them.
   */
  watch?(listener: (event: Moment, node: string) => void): void;
  /** Is told whether a fault is in force that keeps nodes from working. */
  disturbed?(isNow: boolean): void;
  /** How long an injected fault may take to be seen, µs: real processes do not end at once. */
  readonly settleUs: number;
}

/** The simulated cluster, which shows the effect of a fault at once. */
export function simulatedSite(host: FaultHost): FaultSite {
  return {
    nowUs: () => host.nowUs(),
    at: (timeUs, action) => host.at(timeUs, action),
    settleUs: 0,
    disturbed: (isNow) => host.disturbed(isNow),
    watch: (listener) =>
      host.watch((event, id) => {
        const node = host.nodes().find((one) => one.id === id);
        if (node !== undefined) listener(event, node.name);
      }),
    arm: (planned, label) => HANDLERS[planned.fault](host, planned, label),
  };
}
