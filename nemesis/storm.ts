import { SECOND_US } from '../base/time-units.ts';
import type { TriggerStep } from '../cluster/shared/trigger-event.ts';
import type { AwaitedEvent } from './faults/fault.ts';
import { FAULT_KINDS, type FaultKind, isFaultName } from './faults/fault-kinds.ts';
import { nodesOfKind, someOf, type Topology } from './faults/targets.ts';
import { THERE } from './faults/trigger-events.ts';
import type { FaultOfRound, Nemesis, RandomSource } from './nemesis.ts';
import { repeatedTooEarly } from './plan/plan-problems.ts';
import { BRIEF_US, compressed, logUniform, withRest } from './plan/round.ts';

/** The largest `nth` for each event that a fault may wait for. */
const MAX_NTH: Readonly<Record<TriggerStep, number>> = {
  leader: 8,
  split: 4,
  merge: 4,
  members: 8,
  'pd-leader': 2,
  lock: 512,
  prewrite: 512,
  commit: 512,
};
/** The steps of a transaction take less than a millisecond, and occur by the hundred. */
const STEPS = ['lock', 'prewrite', 'commit'] as const;
const EVENTS = [...(Object.keys(MAX_NTH) as (keyof typeof MAX_NTH)[]), ...STEPS, ...STEPS];
/** How many times a brief fault is injected at the same transaction step. */
const REPEATS = 8;

/**
 * Rounds of a few other nemeses, each compressed into a short time. Most defects need a
 * coincidence: a leader change between two steps of a commit, or a crash during a disk stall.
 * Faults that last minutes produce one about once an hour; many short faults, within a minute.
 *
 * @param background each of these is active throughout one storm in three, such as clock skew or a
 *   link that loses responses
 */
export function stormOf(candidates: readonly Nemesis[], background: readonly Nemesis[]): Nemesis {
  return {
    name: 'storm',
    origin: 'wavetank',
    summary:
      'up to 32 rounds of up to 4 other nemeses within 4 to 128 s, each compressed to between 10 ms and ' +
      '32 s; some wait for an event, such as a commit, and hit its node; then rest 60 s',
    awaitsOwnEvents: true,
    generate({ random, topology, startUs, endUs = Number.POSITIVE_INFINITY }) {
      const members = nodesOfKind(topology, 'pd').length;
      const fit = candidates.filter(({ leastPd = 1 }) => leastPd <= members);
      const chosen = someOf(random, fit, 1 + random.nextInt(4));
      // A short run must not end before the faults begin.
      const spanUs = Math.min(logUniform(random, 4 * SECOND_US, 128 * SECOND_US), endUs - startUs);
      // None, half or all of the rounds wait for an event.
      const waiting = random.nextInt(3);
      const faults = background
        .filter(() => random.nextInt(3) === 0)
        .flatMap((each) => each.generate({ random, topology, startUs: 0 }).faults)
        .map((fault) => ({ ...fault, untilUs: 1 }))
        .map((whole) => compressed(whole, [whole], startUs, spanUs));
      for (let left = 4 * 2 ** random.nextInt(4); left > 0; left--) {
        const nemesis = chosen[random.nextInt(chosen.length)] as Nemesis;
        const round = nemesis.generate({ random, topology, startUs: 0 }).faults;
        const after = random.nextInt(2) < waiting ? eventOf(random) : undefined;
        const isStep = STEPS.some((event) => event === after?.event);
        const fromUs =
          after === undefined
            ? startUs + random.nextInt(spanUs)
            : logUniform(random, 50, isStep ? SECOND_US / 100 : SECOND_US);
        const last = faults.findLast(({ target }) => target !== THERE)?.target;
        const aim = random.nextInt(4) === 0 ? undefined : after === undefined ? last : THERE;
        const lengthUs = Math.min(logUniform(random, 10_000, 32 * SECOND_US), spanUs);
        for (const aimed of aimedAt(aim, round, topology)) {
          const fault = compressed(aimed, round, fromUs, lengthUs);
          const isBrief = isStep && lengthUs < BRIEF_US && !takesNodeDown(fault);
          if (after === undefined) faults.push(fault);
          else faults.push(...repeatedAt(after, fault, isBrief ? REPEATS : 1));
        }
      }
      const early = repeatedTooEarly(faults);
      const kept = faults.filter((fault) => !early.has(fault));
      const ends = kept.map(({ after, untilUs }) => (after === undefined ? untilUs : 0));
      return withRest({ faults: kept, untilUs: Math.max(startUs + spanUs, ...ends) });
    },
  };
}

/** After such a fault a store needs a long time to lead regions again, so it is not repeated. */
function takesNodeDown({ fault }: FaultOfRound): boolean {
  return isFaultName(fault) && FAULT_KINDS[fault].impact === 'down';
}

/** Repeats a fault at every n-th event. */
function repeatedAt(after: AwaitedEvent, fault: FaultOfRound, times: number): FaultOfRound[] {
  return Array.from({ length: times }, (_, i) => ({
    ...fault,
    after: { ...after, nth: (i + 1) * after.nth },
  }));
}

/** Retargets the faults of a round, if they all hit one node and the new node is a valid target. */
function aimedAt(
  aim: string | undefined,
  round: readonly FaultOfRound[],
  topology: Topology,
): readonly FaultOfRound[] {
  const [first] = round;
  const fits = ({ fault, target }: FaultOfRound): boolean => {
    if (!isFaultName(fault) || fault === 'bridge' || target !== first?.target) return false;
    const kind: FaultKind = FAULT_KINDS[fault];
    // Events happen at stores and PD members, which accept the same faults as `pd-leader`.
    return kind.target.names(topology).includes(aim === THERE ? 'pd-leader' : (aim ?? ''));
  };
  return aim !== undefined && round.every(fits)
    ? round.map((fault) => ({ ...fault, target: aim }))
    : round;
}

function eventOf(random: RandomSource): AwaitedEvent {
  const event = EVENTS[random.nextInt(EVENTS.length)] as (typeof EVENTS)[number];
  return { event, nth: logUniform(random, 1, MAX_NTH[event]) };
}
