import type { Op } from '../../checker/history.ts';
import type { FaultRecord } from '../../nemesis/fault.ts';
import type { Outage } from '../../reports/model/run-report.ts';
import { counted } from '../../reports/wording.ts';
import { SECOND_US } from '../settings/duration.ts';

/** An outage before it is known who felt it, and whose fault it was. */
export type SeenOutage = Omit<Outage, 'waitedUs' | 'fault'>;

/** An outage is dated by the question before it, and a fault by the look behind it. */
const SLACK_US = SECOND_US / 2;

/** Gives each outage the fault of the plan that it belongs to, and how long clients waited. */
export function explainOutages(
  seen: readonly SeenOutage[],
  faults: readonly FaultRecord[],
  waits: Waits,
): Outage[] {
  return seen
    .map((outage) => {
      const fault = faultBehind(outage, faults);
      return {
        ...outage,
        waitedUs: waits.longestIn(outage.fromUs, outage.untilUs),
        ...(fault === undefined ? {} : { fault: `${fault.fault} ${fault.hit}` }),
      };
    })
    .sort((a, b) => a.fromUs - b.fromUs);
}

/**
 * A fault of the same server, or of another that this one may wait for. Nobody ends the process of
 * a server by a fault of another: then connections are refused.
 */
function faultBehind(
  { node, fromUs, why }: SeenOutage,
  faults: readonly FaultRecord[],
): FaultRecord | undefined {
  const then = faults.filter(
    ({ tookEffect, healed, atUs, untilUs }) =>
      tookEffect && fromUs >= atUs - SLACK_US && (!healed || fromUs <= untilUs + SLACK_US),
  );
  const own = then.find(({ hit }) => hit.split(',').includes(node));
  return own ?? (why.includes('ECONNREFUSED') ? undefined : then[0]);
}

/** The word on its servers of a run that found nothing. */
export function outagesInWords(outages: readonly Outage[]): string {
  const strange = outages.filter(({ fault }) => fault === undefined).length;
  if (strange > 0) return `${counted(strange, 'outage')} that no fault of the plan explains`;
  if (outages.length === 0) return 'no server had an outage';
  return 'all outages came from faults of the plan';
}

interface Wait {
  readonly fromUs: number;
  readonly untilUs: number;
}

/** How long clients went without a success, by the longest wait that ended in each second. */
export class Waits {
  private readonly longest = new Map<number, Wait>();
  /** Begin of the first operation that failed since the last success. */
  private troubleUs = Number.POSITIVE_INFINITY;

  add({ outcome, invokedAtUs, completedAtUs }: Op): void {
    const fromUs = Math.min(this.troubleUs, invokedAtUs);
    this.troubleUs = outcome === 'ok' ? Number.POSITIVE_INFINITY : fromUs;
    if (outcome !== 'ok') return;
    const second = Math.floor(completedAtUs / SECOND_US);
    const known = this.longest.get(second);
    if (known === undefined || completedAtUs - fromUs > known.untilUs - known.fromUs) {
      this.longest.set(second, { fromUs, untilUs: completedAtUs });
    }
  }

  /** The longest that touches a stretch of time, µs. */
  longestIn(fromUs: number, untilUs: number): number {
    const open = { fromUs: this.troubleUs, untilUs: Math.max(untilUs, this.troubleUs) };
    const touching = [...this.longest.values(), open].filter(
      (wait) => wait.fromUs < untilUs && wait.untilUs > fromUs,
    );
    return Math.max(0, ...touching.map((wait) => wait.untilUs - wait.fromUs));
  }
}
