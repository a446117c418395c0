import { SECOND_US } from '../../../base/time-units.ts';
import { ROLLING_RESTART } from '../../../nemesis/rolling-restart.ts';
import type { Settings } from '../../settings/settings.ts';
import { pick, type Swarm } from '../swarm.ts';
import type { Streams } from './draws.ts';

/** PD's shuffle schedulers run every 10 ms, which is too costly in runs longer than this. */
const SCHEDULER_RUN_MAX_US = 120 * SECOND_US;

export const REGION_SHUFFLE = 'region-shuffle';
export const FAULT_POINTS = 'fault_points';
export const SEQUENCES = 'fault_sequences';
export const LONG_WAITS = 'long_waits';

export function getsLongWaits(stream: Streams, { pins, nemeses }: Swarm): boolean {
  const isAllowed = pins.nemeses === undefined && nemeses.includes(LONG_WAITS);
  return isAllowed && stream('long-waits').chance(1, 4);
}

/**
 * Three seeds in four get a storm, some with other nemeses as well. The others' faults last
 * minutes, so in a short run they rarely end while clients are still active.
 */
export function generateFaults(
  stream: Streams,
  { nemeses = [], runTimeUs = 0 }: Settings,
  swarm: Swarm,
): Settings {
  const { pins, nemeses: all } = swarm;
  if (pins.nemeses !== undefined || !all.includes('storm')) return {};
  const isLeftOut = (name: string): boolean =>
    name === 'storm' ||
    name === REGION_SHUFFLE ||
    name === FAULT_POINTS ||
    name === SEQUENCES ||
    name === LONG_WAITS ||
    name === ROLLING_RESTART ||
    (runTimeUs > SCHEDULER_RUN_MAX_US && name.endsWith('-scheduler'));
  const others = nemeses.filter((name) => !isLeftOut(name));
  const rng = stream('faults');
  const mix = pick(rng, ['none', 'others', 'storm', 'storm', 'storm', 'storm', 'both', 'both']);
  // Without it, regions never change in a short run.
  const shuffle = rng.chance(1, 2) && all.includes(REGION_SHUFFLE) ? [REGION_SHUFFLE] : [];
  const points = stream('points').chance(5, 6) && all.includes(FAULT_POINTS) ? [FAULT_POINTS] : [];
  const second = stream('sequences').chance(1, 2) && all.includes(SEQUENCES) ? [SEQUENCES] : [];
  const waits = getsLongWaits(stream, swarm) ? [LONG_WAITS] : [];
  const restarts = stream('restart').chance(1, 10) && all.includes(ROLLING_RESTART);
  const background = [
    ...(restarts ? [ROLLING_RESTART] : []),
    ...shuffle,
    ...points,
    ...second,
    ...waits,
  ];
  if (mix === 'none') return { nemeses: background };
  if (mix === 'others') return { nemeses: [...others, ...background] };
  const storm = { nemeses: ['storm', ...(mix === 'storm' ? [] : others), ...background] };
  return pins.nemesisMode === undefined ? { ...storm, nemesisMode: 'overlap' } : storm;
}
