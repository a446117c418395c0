import { counted } from '../../base/counted.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { stopsServer } from '../../checker/causes/fault-table.ts';
import type { Waits } from '../../checker/recovery/waits.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import type { Outage } from '../../reports/model/run-report.ts';

/** An observed outage, before it is attributed to a fault and to client wait times. */
export type SeenOutage = Omit<Outage, 'waitedUs' | 'fault'>;

/** Tolerance for matching outages to faults, because both are timed by polling. */
const SLACK_US = SECOND_US / 2;

/** Attributes each outage to a planned fault, and adds how long clients waited during it. */
export function explainOutages(
  seen: readonly SeenOutage[],
  faults: readonly FaultRecord[],
  waits: Waits,
): Outage[] {
  return seen
    .map((outage) => {
      const fault = explainingFault(outage, faults);
      return {
        ...outage,
        waitedUs: waits.longestIn(outage.fromUs, outage.untilUs),
        ...(fault === undefined ? {} : { fault: `${fault.fault} ${fault.hit}` }),
      };
    })
    .sort((a, b) => a.fromUs - b.fromUs);
}

/**
 * The fault that explains an outage: one on the same server, or on a server that it may depend on.
 * A refused connection means that the process exited, which a fault elsewhere does not explain.
 */
function explainingFault(
  { node, fromUs, why }: SeenOutage,
  faults: readonly FaultRecord[],
): FaultRecord | undefined {
  const active = faults.filter(
    ({ fault, tookEffect, wasIdle, healed, atUs, untilUs }) =>
      stopsServer(fault) &&
      (tookEffect || wasIdle) &&
      fromUs >= atUs - SLACK_US &&
      (!healed || fromUs <= untilUs + SLACK_US),
  );
  const own = active.find(({ hit }) => hit.split(',').includes(node));
  return (
    own ??
    (why.includes('ECONNREFUSED') ? undefined : active.find((fault) => mayWaitFor(node, fault)))
  );
}

/** TiDB depends on TiKV, and both on PD. Servers with other names may depend on any. */
function mayWaitFor(node: string, { fault, hit }: FaultRecord): boolean {
  const layerOf = (name: string): number =>
    ['pd', 'tikv', 'tidb'].findIndex((kind) => name.startsWith(`${kind}-`));
  return (
    fault === 'bridge' ||
    layerOf(node) < 0 ||
    hit.split(',').some((name) => layerOf(name) <= layerOf(node))
  );
}

/** Summarizes the outages for the verdict line of a valid run. */
export function describeOutages(outages: readonly Outage[]): string {
  const unexplained = outages.filter(({ fault }) => fault === undefined).length;
  if (unexplained > 0) return `${counted(unexplained, 'outage')} that no planned fault explains`;
  if (outages.length === 0) return 'no server had an outage';
  return 'all outages were caused by planned faults';
}
