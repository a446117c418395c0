/**
 * In a scale model, commits and spills are too rare for a fault at a fixed time to hit one. So the
 * faults of the ledger can wait for work in flight.
 */
import { MAX_WAIT_US } from './faults/fault-kinds.ts';
import { nodesOfKind } from './faults/targets.ts';
import type { FaultOfRound, Nemesis, Occasion, Round } from './nemesis.ts';
import { paceOf } from './pace.ts';

/** Half of the rounds land inside a commit, and a quarter inside a spill. */
const SHARES = ['commit', 'commit', 'spill', undefined] as const;

/** These act many times while they last, so their first moment is not special. */
const GRADUAL: readonly string[] = ['point', 'scheduler', 'scale_out'];

/** The same faults with the same durations, some of them timed. */
export function hittingWork(nemesis: Nemesis): Nemesis {
  return { ...nemesis, generate: (occasion) => timedRound(nemesis.generate(occasion), occasion) };
}

/** The wait is added to the round, so that its faults still end before the next round begins. */
export function timedRound(round: Round, occasion: Occasion): Round {
  const { random, topology, startUs, endUs = Number.POSITIVE_INFINITY } = occasion;
  const { faults } = round;
  const canWait = ({ atUs, after, fault }: FaultOfRound): boolean =>
    atUs === startUs && after === undefined && !GRADUAL.includes(fault);
  if (!faults.every(canWait)) return round;
  // TiDB retries a commit after the loss of a store, but its own loss leaves the outcome unknown.
  const isOnTidb = nodesOfKind(topology, 'tidb').some(({ name }) =>
    faults.every(({ target }) => target === name),
  );
  const during = isOnTidb ? 'commit' : SHARES[random.nextInt(SHARES.length)];
  if (during === undefined || !paceOf(topology).visibleWork.includes(during)) return round;
  const untilUs = round.untilUs + MAX_WAIT_US[during];
  return untilUs > endUs
    ? round
    : { faults: faults.map((fault) => ({ ...fault, during })), untilUs };
}
