import { SECOND_US } from '../base/time-units.ts';
import {
  FAULT_POINT_NAMES,
  FAULT_POINTS,
  type FaultPoint,
  type FaultPointName,
  isFaultPoint,
} from '../cluster/shared/fault-points.ts';
import { oneOf } from './faults/targets.ts';
import { type CommitInterruption, HOLD_US, interrupting, interruptionsOf } from './held-commits.ts';
import type { FaultOfRound, Nemesis, Occasion, RandomSource } from './nemesis.ts';
import { isOffered } from './plan/offers.ts';
import { between, type FaultSpec, faultBetween, MS_US } from './plan/round.ts';

/** A longer run gets a new selection of points this often. */
const ROUND_US = 300 * SECOND_US;
const REAL_TURN_US = 15 * SECOND_US;
/**
 * Points that turn the effect of another into a rare path: a delayed prewrite is rolled back only
 * if its TTL is short, and a lost response stays undetermined only without a retry.
 */
const AMPLIFIERS: readonly FaultPointName[] = [
  'txn.tiny-batch',
  'txn.short-ttl',
  'txn.no-retry',
  'raft.early-compaction',
  'raft.slow-apply',
  'sql.tiny-chunk',
  'memory.early-spill',
];
/** How often a component is disrupted; the others in two rounds of six. */
const SIXTHS: Readonly<Record<string, number>> = { txn: 4, tikv: 3, raft: 3 };
/** A point with this rate is seldom passed, so it is on more often. */
const SELDOM_PERCENT = 50;
/** From the duration of a few requests to more than any lease or TTL. */
const DELAYS_US = [10, 100, 100, 1000, 5000, 25_000].map((ms) => ms * MS_US);
/** A delay of this length blocks its client, so it gets a low rate. */
const BLOCKING_US = SECOND_US;

/**
 * Swarm testing of the fault points: a few components get a share of their points at a high rate,
 * and the others none. Mild points stay on for the whole round. The others share one interval, so
 * that they coincide, and so that liveness invariants apply outside of it. The transaction client
 * is disrupted most often, because it has the most paths that no other nemesis aims at.
 */
export const FAULT_POINT_NEMESIS: Nemesis = {
  name: 'fault_points',
  origin: 'wavetank',
  summary:
    'turn on a random subset of the fault points in the code for up to 5 min, beside all other nemeses',
  isBackground: true,
  generate({ random, topology, startUs, endUs = Number.POSITIVE_INFINITY }) {
    const untilUs = Math.min(endUs, startUs + ROUND_US);
    const offered = FAULT_POINT_NAMES.filter((target) =>
      isOffered(topology, { fault: 'point', target }),
    );
    if (topology.offers !== undefined && offered.length > 0)
      return {
        faults: onRealServers({ random, topology, startUs, endUs: untilUs }, offered),
        untilUs,
      };
    const lengthUs = Math.ceil(((untilUs - startUs) * between(random, 4, 9)) / 8);
    const fromUs = startUs + random.nextInt(untilUs - startUs - lengthUs + 1);
    const faults = selectPoints(random).map((target): FaultOfRound => {
      const spec = pointFault(target, random, lengthUs);
      if (FAULT_POINTS[target].isMild) return faultBetween(spec, startUs, untilUs);
      return faultBetween(spec, fromUs, fromUs + lengthUs);
    });
    return { faults, untilUs };
  },
};

/** Wall time is scarce, so the selection changes often. Each turn ends with a held commit. */
function onRealServers(
  { random, topology, startUs, endUs }: Required<Occasion>,
  offered: readonly FaultPointName[],
): FaultOfRound[] {
  const faults: FaultOfRound[] = [];
  const pending: CommitInterruption[] = [];
  for (let fromUs = startUs; fromUs < endUs; fromUs += REAL_TURN_US) {
    const untilUs = Math.min(endUs, fromUs + REAL_TURN_US - HOLD_US);
    const selected = offered.filter((name) => random.nextInt(10) < tenthsOf(name));
    const turn = (selected.length > 0 ? selected : [oneOf(random, offered)]).map((name) =>
      faultBetween(pointFault(name, random, HOLD_US), fromUs, untilUs),
    );
    if (pending.length === 0) pending.push(...interruptionsOf(random, topology));
    if (untilUs + HOLD_US <= endUs)
      turn.push(...interrupting(pending.pop() as CommitInterruption, untilUs));
    const pick = Math.floor(fromUs / REAL_TURN_US);
    faults.push(...turn.map((fault) => onOneTidb(fault, pick)));
  }
  return faults;
}

/**
 * A point that holds or aborts transactions acts on one node at a time. The clients of the others
 * keep committing, and meet its locks. A lost response only makes TiDB repeat the request.
 */
function onOneTidb(fault: FaultOfRound, pick: number): FaultOfRound {
  const { target, parameters } = fault;
  const holds =
    isFaultPoint(target) && (FAULT_POINTS[target].delayUs > 0 || target === 'txn.no-retry');
  return holds ? { ...fault, parameters: { ...parameters, pick } } : fault;
}

/** The chance that a point is selected. */
function tenthsOf(name: FaultPointName): number {
  const { isMild, percent } = FAULT_POINTS[name];
  return AMPLIFIERS.includes(name) || (!isMild && percent >= SELDOM_PERCENT) ? 6 : 3;
}

/** At least one point. */
function selectPoints(random: RandomSource): readonly FaultPointName[] {
  const components = [...new Set(FAULT_POINT_NAMES.map(componentOf))];
  const disrupted = components.filter((name) => random.nextInt(6) < (SIXTHS[name] ?? 2));
  const selected = FAULT_POINT_NAMES.filter((name) => {
    if (!FAULT_POINTS[name].isMild && !disrupted.includes(componentOf(name))) return false;
    return random.nextInt(10) < tenthsOf(name);
  });
  return selected.length > 0 ? selected : [oneOf(random, FAULT_POINT_NAMES)];
}

function componentOf(name: FaultPointName): string {
  return name.slice(0, name.indexOf('.'));
}

/** Turns a point on for `lengthUs`, with a random rate and delay. */
export function pointFault(
  target: FaultPointName,
  random: RandomSource,
  lengthUs: number,
): FaultSpec {
  return {
    fault: 'point',
    target,
    parameters: parametersOf(FAULT_POINTS[target], random, lengthUs),
  };
}

function parametersOf(point: FaultPoint, random: RandomSource, lengthUs: number) {
  const rate = (divisors: readonly number[]) => Math.ceil(point.percent / oneOf(random, divisors));
  if (point.delayUs === 0) return { percent: rate([1, 1, 2, 4]) };
  const delayUs = Math.min(oneOf(random, DELAYS_US), point.delayUs, Math.ceil(lengthUs / 2));
  return { percent: rate(delayUs < BLOCKING_US ? [1, 1, 2] : [2, 4, 8]), delayUs };
}
