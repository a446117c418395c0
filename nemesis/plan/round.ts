import { SECOND_US } from '../../base/time-units.ts';
import { oneOf } from '../faults/targets.ts';
import type { FaultOfRound, Occasion, RandomSource, Round } from '../nemesis.ts';

// The nemeses import no code of the cluster, so they define these units themselves.
export const MS_US = 1000;
/** Longer than an election, shorter than it takes for a store to count as down. */
export const FIVE_MINUTES_US = 300 * SECOND_US;
/**
 * Upper bound of `pick`. Every number of candidates up to 6 divides it, so the choice is uniform.
 */
export const PICKS = 60;

/** Whole seconds in `[from, to)`, as µs. */
export function secondsUs(random: RandomSource, from: number, to: number): number {
  return between(random, from, to) * SECOND_US;
}

/** The duration of most faults in tipocket. */
export function oneToThreeMinutesUs(random: RandomSource): number {
  return secondsUs(random, 60, 180);
}

/** A whole number in `[from, to)`. */
export function between(random: RandomSource, from: number, to: number): number {
  return from + random.nextInt(to - from);
}

/** One fault on one target, without its times. */
export type FaultSpec = Pick<FaultOfRound, 'fault' | 'target' | 'parameters'>;

/** A round of simultaneous faults with the same duration. */
export function roundOf(
  { startUs, random }: Occasion,
  specs: readonly FaultSpec[],
  lengthUs = oneToThreeMinutesUs(random),
): Round {
  const untilUs = startUs + lengthUs;
  return { faults: specs.map((spec) => faultBetween(spec, startUs, untilUs)), untilUs };
}

/** A round of one fault on any node. */
export function onOneNode(occasion: Occasion, fault: string, parameters: FaultSpec['parameters']) {
  const target = oneOf(occasion.random, occasion.topology.nodes).name;
  return roundOf(occasion, [{ fault, target, parameters }]);
}

/** A fault of a round, with its times. */
export function faultBetween(spec: FaultSpec, atUs: number, untilUs: number): FaultOfRound {
  const { fault, target, parameters = {} } = spec;
  return { atUs, untilUs, fault, target, parameters };
}

/** A round of faults that may end at different times; it is over with the last of them. */
export function untilTheLast(faults: readonly FaultOfRound[]): Round {
  const untilUs = faults.reduce((latest, fault) => Math.max(latest, fault.untilUs), 0);
  return { faults, untilUs };
}

/** Long enough for elections, backoffs and a whole statement. */
const REST_US = 60 * SECOND_US;

/**
 * Adds a rest after a round that may leave no majority alive. Without it, consecutive rounds would
 * never let the clients reach a working cluster, and the run would test nothing.
 */
export function withRest(round: Round): Round {
  return { ...round, untilUs: round.untilUs + REST_US };
}

/** An integer between the two bounds, distributed roughly log-uniformly. */
export function logUniform(random: RandomSource, from: number, to: number): number {
  let doublings = 0;
  while (from * 2 ** (doublings + 1) <= to) doublings++;
  const least = from * 2 ** random.nextInt(doublings + 1);
  return Math.min(to, least + random.nextInt(least));
}

/** A link fault shorter than this hits every packet, or it would usually have no effect. */
export const BRIEF_US = SECOND_US / 4;

/**
 * Scales a fault of a round that began at 0, so that the round starts at `fromUs` and lasts
 * `lengthUs`.
 */
export function compressed(
  { parameters = {}, ...fault }: FaultOfRound,
  round: readonly FaultOfRound[],
  fromUs: number,
  lengthUs: number,
): FaultOfRound {
  const endUs = Math.max(...round.map(({ untilUs }) => untilUs));
  const at = (us: number): number => fromUs + Math.floor((us / endUs) * lengthUs);
  const atUs = at(fault.atUs);
  return {
    ...fault,
    atUs,
    untilUs: Math.max(at(fault.untilUs), atUs + 1000),
    parameters: {
      ...parameters,
      ...('percent' in parameters && lengthUs < BRIEF_US && { percent: 100 }),
    },
  };
}

/** Limits a fault that waits for an event to the events of a period, unless it has its own. */
export function awaitingWithin(fault: FaultOfRound, fromUs: number, untilUs: number): FaultOfRound {
  const { after } = fault;
  if (after === undefined || after.fromUs !== undefined) return fault;
  return { ...fault, after: { ...after, fromUs, untilUs } };
}
