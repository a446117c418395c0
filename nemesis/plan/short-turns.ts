/** In a short run, one turn of five minutes could take all the time, and leave none to the others. */

import type { FaultOfRound, Nemesis } from '../nemesis.ts';
import { type FaultPlan, initialDelayUs, makePlan, type PlanRequest } from './plan.ts';

/** The usual plan if that gives each nemesis a turn. Otherwise all get an equal share at most. */
export function planWithAllTurns(request: PlanRequest): FaultPlan {
  const { nemeses, lengthUs } = request;
  const plan = makePlan(request);
  const planned = new Set(plan.faults.map(({ nemesis }) => nemesis));
  const team = nemeses.filter(({ isBackground }) => !isBackground);
  if (request.mode === 'overlap' || team.every(({ name }) => planned.has(name))) return plan;
  const turnUs = Math.ceil((lengthUs - initialDelayUs(lengthUs)) / team.length);
  const shortened = nemeses.map((each) => (each.isBackground ? each : withTurnOf(turnUs, each)));
  return makePlan({ ...request, nemeses: shortened });
}

function withTurnOf(turnUs: number, nemesis: Nemesis): Nemesis {
  return {
    ...nemesis,
    generate(occasion) {
      const { startUs } = occasion;
      const endUs = startUs + turnUs;
      const round = nemesis.generate({ ...occasion, endUs });
      if (round.untilUs <= endUs) return round;
      // A nemesis such as `mix` fits its faults into the time that is left.
      if (round.faults.every(({ after, untilUs }) => after || untilUs <= endUs))
        return { ...round, untilUs: endUs };
      const factor = turnUs / (round.untilUs - startUs);
      return {
        faults: round.faults.map((fault) => scaled(fault, startUs, factor)),
        untilUs: endUs,
      };
    },
  };
}

/** The times of a fault that waits for an event count from that event, and stay. */
function scaled(fault: FaultOfRound, originUs: number, factor: number): FaultOfRound {
  if (fault.after !== undefined) return fault;
  const at = (us: number): number => originUs + Math.floor((us - originUs) * factor);
  return {
    ...fault,
    atUs: at(fault.atUs),
    untilUs: Math.max(at(fault.untilUs), at(fault.atUs) + 1),
  };
}
