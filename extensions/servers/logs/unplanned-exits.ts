/** Tells from its outages that a server has exited, also if it logged nothing. */
import { SECOND_US } from '../../../base/time-units.ts';
import { clockMs } from '../../../base/virtual-time.ts';
import { stopsServer } from '../../../checker/causes/fault-table.ts';
import type { Crash } from '../../../checker/contract/execution.ts';
import type { FaultRecord } from '../../../nemesis/faults/fault.ts';
import type { SeenOutage } from '../../../runner/phases/outages.ts';
import { silentCrash } from './crashes.ts';

export interface FinalOutage extends SeenOutage {
  /** Whether the server was still down when the run ended. */
  readonly lasts: boolean;
}

export interface UnplannedExit extends Crash {
  /** When it stopped responding. */
  readonly atUs: number;
}

/** A fault, and the servers into which it was injected. */
export type FaultHit = Pick<FaultRecord, 'fault' | 'hit' | 'crowdedOut'>;

/** What a run has seen of its servers from outside. */
export interface ServerHistory {
  readonly faults: readonly FaultHit[];
  /** The earliest first. */
  readonly exits: readonly UnplannedExit[];
}

/** A health check may have begun this long before its server went down. */
const SLACK_US = 5 * SECOND_US;

/** A busy server may miss health checks for some seconds. */
const DEAD_US = 10 * SECOND_US;

/** Whether a fault may have stopped a server. A machine that loses power may have several. */
export function mayStop({ fault, hit, crowdedOut }: FaultHit, node: string): boolean {
  const isHit = hit.split(',').includes(node) || fault === 'power_cut';
  return isHit && !crowdedOut && stopsServer(fault);
}

export function unplannedExits(
  outages: readonly FinalOutage[],
  faults: readonly FaultRecord[],
): UnplannedExit[] {
  const isPlanned = ({ node, fromUs }: FinalOutage): boolean =>
    faults.some(
      (fault) =>
        mayStop(fault, node) &&
        fromUs >= fault.atUs - SLACK_US &&
        (!fault.healed || fromUs <= fault.untilUs),
    );
  // Until a fault is healed, other servers may be waiting for its target.
  const isHealed = faults.every(({ fault, healed }) => healed || !stopsServer(fault));
  const hasExited = ({ why, lasts, fromUs, untilUs }: FinalOutage): boolean =>
    why.includes('ECONNREFUSED') || (lasts && isHealed && untilUs - fromUs >= DEAD_US);
  return outages
    .filter((outage) => hasExited(outage) && !isPlanned(outage))
    .sort((a, b) => a.fromUs - b.fromUs)
    .map(({ node, fromUs: atUs, lasts, why }) => ({
      atUs,
      ...silentCrash(
        node,
        'went down',
        `${node} went down at ${clockMs(atUs)} without a fault on it${lasts ? ', and stayed down' : ''}: ${why}`,
      ),
    }));
}
