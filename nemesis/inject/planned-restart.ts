/**
 * The planned restart of one node, on any target. Source: TiUP `upgradeInstance`.
 *
 *     evict its leaders ─▶ SIGTERM ─▶ start it once it has exited ─▶ remove the eviction
 *
 * Unlike TiUP, Wavetank neither raises PD's scheduling limits nor waits for leaders to return. A
 * simulated process exits at once, so a simulated TiDB does not wait for open transactions.
 */
import { counted } from '../../base/counted.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { span } from '../../base/virtual-time.ts';
import type { ArmedFault } from './handler.ts';

/** TiUP also stops a store whose eviction times out, but its ten minutes outlast most runs. */
const EVICTION_LIMIT_US = 60 * SECOND_US;

/** Moves the leaders of a store's regions, or PD's leadership. Each method is called repeatedly. */
export interface Eviction {
  /** Asks for the transfers. Returns how many leaders are left; undefined if that is not known. */
  advance(): number | undefined;
  /** Returns whether the node may lead again. */
  remove(): boolean;
  trouble?(): string;
}

export const NO_EVICTION: Eviction = { advance: () => 0, remove: () => true };

/** The injector heals it from the start, and each attempt takes the next step that is possible. */
export function plannedRestart(
  stop: ArmedFault,
  eviction: Eviction,
  nowUs: () => number,
): ArmedFault {
  const fromUs = nowUs();
  let stage: 'armed' | 'evicting' | 'stopping' | 'starting' | 'over' = 'armed';
  let mostLeaders = 0;
  let effect = '';

  function evict(): void {
    const left = eviction.advance();
    const tookUs = nowUs() - fromUs;
    mostLeaders = Math.max(mostLeaders, left ?? 0);
    if (left !== 0 && tookUs < EVICTION_LIMIT_US) return;
    if (left !== 0) effect = `its leaders were not all evicted within ${span(EVICTION_LIMIT_US)}`;
    else if (mostLeaders > 0)
      effect = `evicted ${counted(mostLeaders, 'leader')} in ${span(tookUs)}`;
    // It may have crashed meanwhile.
    if (stop.isActive() || stop.inject() === undefined) stage = 'stopping';
  }

  return {
    ...stop,
    needsCluster: true,
    inject() {
      if (!stop.isOver()) return `${stop.hit} is down`;
      stage = 'evicting';
      return undefined;
    },
    heal() {
      if (stage === 'stopping' && stop.isActive()) stage = 'starting';
      if (stage === 'evicting') evict();
      if (stage !== 'starting') return;
      if (!stop.isOver()) stop.heal();
      else if (eviction.remove()) stage = 'over';
    },
    // The fault is over only after the exit and the start have been observed.
    isActive: () => stage !== 'armed',
    isOver: () => stage === 'over',
    trouble: () => eviction.trouble?.() ?? '',
    effect: () => effect,
  };
}
