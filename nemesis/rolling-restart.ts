/** The restart of `tiup cluster reload` and `upgrade`. Source: TiUP `operation/upgrade.go`. */
import { SECOND_US } from '../base/time-units.ts';
import { nodesOfKind, type Topology } from './faults/targets.ts';
import type { NemesisEntry } from './nemesis.ts';
import { paceOf } from './pace.ts';
import { type FaultSpec, faultBetween, withRest } from './plan/round.ts';

export const ROLLING_RESTART = 'rolling_restart';

/** Each restart waits for the one before it, so the planned times only give their order. */
const STEP_US = SECOND_US;

export const ROLLING_RESTART_ENTRY: NemesisEntry = {
  summary:
    'restart PD, TiKV and TiDB one node at a time, as TiUP does, with leader eviction and SIGTERM',
  generate({ topology, startUs }) {
    const faults = restartsOf(topology).map((spec, turn) =>
      faultBetween(spec, startUs + turn * STEP_US, startUs + (turn + 1) * STEP_US),
    );
    return withRest({ faults, untilUs: startUs + faults.length * paceOf(topology).restartUs });
  },
};

/** PD's leader comes after its followers, so that the leadership moves only once. */
function restartsOf(topology: Topology): FaultSpec[] {
  const members = nodesOfKind(topology, 'pd').map((_, pick, { length }) =>
    pick < length - 1 ? { target: 'pd-follower', parameters: { pick } } : { target: 'pd-leader' },
  );
  const others = [...nodesOfKind(topology, 'tikv'), ...nodesOfKind(topology, 'tidb', 'server')];
  const targets = [...members, ...others.map(({ name }) => ({ target: name }))];
  return targets.map((target) => ({ fault: 'restart', ...target }));
}
