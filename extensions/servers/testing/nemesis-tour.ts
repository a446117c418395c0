import { SECOND_US } from '../../../base/time-units.ts';
import { Rng } from '../../../cluster/sim/rng.ts';
import type { Topology } from '../../../nemesis/faults/targets.ts';
import { findNemesis } from '../../../nemesis/index.ts';
import type { Nemesis } from '../../../nemesis/nemesis.ts';
import { type FaultPlan, makePlan } from '../../../nemesis/plan/plan.ts';
import { compressed } from '../../../nemesis/plan/round.ts';

const FAULT_US = 20 * SECOND_US;
/** A restart of several servers, or a drain of a store, takes longer than any other heal. */
const SLOW_HEALS = /^(?:all|minor|major|pod)_kill|2node|scaling/;

/** One round of each nemesis, shortened to 20 s, with a rest after each. */
export function nemesisTour(
  names: readonly string[],
  topology: Topology,
): { plan: FaultPlan; lengthUs: number } {
  const turnUs = (name: string): number => FAULT_US + (SLOW_HEALS.test(name) ? 50 : 12) * SECOND_US;
  const nemeses = names.map((name): Nemesis => {
    const nemesis = findNemesis(name) as Nemesis;
    return {
      ...nemesis,
      generate({ random, startUs }) {
        const { faults } = nemesis.generate({ random, topology, startUs: 0 });
        const lengthUs = Math.min(FAULT_US, Math.max(...faults.map(({ untilUs }) => untilUs)));
        return {
          faults: faults.map((fault) => compressed(fault, faults, startUs, lengthUs)),
          untilUs: startUs + turnUs(name),
        };
      },
    };
  });
  const lengthUs = names.reduce((sum, name) => sum + turnUs(name), 0);
  const stream = (label: string): Rng => new Rng('1', label);
  return { plan: makePlan({ nemeses, mode: 'round-robin', topology, lengthUs, stream }), lengthUs };
}
