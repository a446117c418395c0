import {
  FAULT_POINT_NAMES,
  FAULT_POINTS,
  type FaultPoint,
} from '../cluster/shared/fault-points.ts';
import type { FaultOfRound, Nemesis, Occasion, RandomSource } from './nemesis.ts';
import { between, faultBetween, MS_US, SECOND_US } from './round.ts';
import { oneOf } from './targets.ts';

/** A longer run gets a new selection of points this often. */
const ROUND_US = 300 * SECOND_US;
/** The share of a component's disruptive points that are on, in twelfths. */
const DENSITIES = [0, 0, 3, 5];
const MILD_DENSITY = 4;
/** From the duration of a few requests to more than any lease or TTL. */
const DELAYS_US = [10, 100, 100, 1000, 5000, 25_000].map((ms) => ms * MS_US);
/** A delay of this length blocks its client, so it gets a low rate. */
const BLOCKING_US = SECOND_US;

/**
 * Swarm testing of the fault points: a few components get a share of their points at a high rate,
 * and the others none. Mild points stay on for the whole round. The others share one interval, so
 * that they coincide, and so that liveness invariants apply outside of it.
 */
export const FAULT_POINT_NEMESIS: Nemesis = {
  name: 'fault_points',
  origin: 'wavetank',
  summary:
    'turn on a random subset of the fault points in the code for up to 5 min, beside all other nemeses',
  isBackground: true,
  generate(occasion) {
    const { random, startUs, endUs = Number.POSITIVE_INFINITY } = occasion;
    const untilUs = Math.min(endUs, startUs + ROUND_US);
    const lengthUs = Math.ceil(((untilUs - startUs) * between(random, 2, 9)) / 8);
    const fromUs = startUs + random.nextInt(untilUs - startUs - lengthUs + 1);
    const faults = selectPoints(occasion).map((target): FaultOfRound => {
      const point = FAULT_POINTS[target];
      const spec = { fault: 'point', target, parameters: parametersOf(point, random, lengthUs) };
      if (point.isMild) return faultBetween(spec, startUs, untilUs);
      return faultBetween(spec, fromUs, fromUs + lengthUs);
    });
    return { faults, untilUs };
  },
};

/** At least one point. */
function selectPoints({ random }: Occasion): typeof FAULT_POINT_NAMES {
  const componentOf = (name: string): string => name.slice(0, name.indexOf('.'));
  const components = [...new Set(FAULT_POINT_NAMES.map(componentOf))];
  const densities = new Map(components.map((name) => [name, oneOf(random, DENSITIES)]));
  const selected = FAULT_POINT_NAMES.filter((name) => {
    const density = FAULT_POINTS[name].isMild ? MILD_DENSITY : densities.get(componentOf(name));
    return random.nextInt(12) < (density ?? 0);
  });
  return selected.length > 0 ? selected : [oneOf(random, FAULT_POINT_NAMES)];
}

function parametersOf(point: FaultPoint, random: RandomSource, lengthUs: number) {
  const rate = (divisors: readonly number[]) => Math.ceil(point.percent / oneOf(random, divisors));
  if (point.delayUs === 0) return { percent: rate([1, 1, 2, 4]) };
  const delayUs = Math.min(oneOf(random, DELAYS_US), point.delayUs, Math.ceil(lengthUs / 2));
  return { percent: rate(delayUs < BLOCKING_US ? [1, 1, 2] : [2, 4, 8]), delayUs };
}
