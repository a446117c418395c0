import { SECOND_US } from '../../base/time-units.ts';
import { NEMESES } from '../../nemesis/index.ts';
import { canMix } from '../../nemesis/mix.ts';
import type { Settings } from '../settings/settings.ts';
import { LONG_WAITS } from './generate/faults.ts';
import type { Swarm } from './swarm.ts';

/** A ledger run that is longer than this must verify the ledger while faults are injected. */
export const LONG_RUN_US = 15 * 60 * SECOND_US;

/** Faults follow each other without a pause, so no single node may be essential. */
const PINS: Settings = { preset: 'oom', nemesisMode: 'round-robin', tidb: 2, pd: 3 };

/** These can keep a healthy cluster unavailable for longer than {@link LONG_RUN_US}. */
const LONG_OUTAGES: readonly string[] = ['storm', 'bridge', LONG_WAITS];

/**
 * Restricts a soak of the ledger to settings that work for hours, unless the user chose others.
 * The generator suits runs of minutes: overlapping faults keep a cluster down almost throughout a
 * long run, and the unpaced preset makes millions of transfers in each virtual hour.
 */
export function forLongRuns(swarm: Swarm): Swarm {
  if (swarm.runTime.toUs <= LONG_RUN_US && !swarm.pins.ledgerAgeUs) return swarm;
  const nemeses = swarm.nemeses.filter((name) => !LONG_OUTAGES.includes(name));
  const notInMix = NEMESES.map(({ name }) => name).filter((name) => !swarm.nemeses.includes(name));
  return {
    ...swarm,
    nemeses,
    ...(canMix(swarm.nemeses) && { allowsMix: true }),
    ...(notInMix.length > 0 && { notInMix }),
    pins: { ...PINS, ...swarm.pins },
  };
}
