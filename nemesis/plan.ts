import type { PlannedFault } from './fault.ts';
import { isFaultName, unknownFault } from './fault-kinds.ts';
import type { Nemesis, RandomSource } from './nemesis.ts';
import { SECOND_US } from './round.ts';
import type { Topology } from './targets.ts';

/**
 * A plan: every fault of a run, in order of `atUs`. Times count from the start of the safety phase,
 * so that a plan does not depend on how long the case took to load its tables.
 */
export interface Plan {
  readonly faults: readonly PlannedFault[];
}

/**
 * How several nemeses share the time. `round-robin`: one at a time, in turn, as in tipocket.
 * `overlap`: all independently, each with a rest between its rounds.
 */
export const NEMESIS_MODES = ['round-robin', 'overlap'] as const;

export type NemesisMode = (typeof NEMESIS_MODES)[number];

/** The most faults that a run can keep and a report can show. */
export const MAX_FAULTS = 100_000;

/** The nemeses would generate more than `MAX_FAULTS` faults. */
export class PlanTooLarge extends Error {}

export interface PlanRequest {
  /** In the order of the command line. Empty: no faults. */
  readonly nemeses: readonly Nemesis[];
  /** Nemeses that run independently of those, in either mode. */
  readonly background?: readonly Nemesis[];
  readonly mode: NemesisMode;
  readonly topology: Topology;
  /** Length of the safety phase in µs; no fault outlives it. */
  readonly lengthUs: number;
  /** Returns the random stream of a label; the same label gives the same stream. */
  readonly stream: (label: string) => RandomSource;
}

/** In `overlap` a nemesis rests for less than this many seconds after each round. */
const REST_SECONDS = 60;

/** Limit on the delay before the first fault. A fault before any commit has nothing to destroy. */
const MAX_INITIAL_DELAY_US = 10 * SECOND_US;

/**
 * Generates the whole plan. Each round of each nemesis has its own random stream, so that omitting
 * a nemesis changes the times of the others, but not their faults.
 */
export function makePlan(request: PlanRequest): Plan {
  const { mode, lengthUs } = request;
  const nemeses = request.nemeses.filter(({ isBackground }) => !isBackground);
  const background = [
    ...(request.background ?? []),
    ...new Set(request.nemeses.filter(({ isBackground }) => isBackground)),
  ];
  // In `overlap`, a nemesis that is listed twice runs once.
  const teams = mode === 'overlap' ? [...new Set(nemeses)].map((each) => [each]) : [nemeses];
  let faults: PlannedFault[] = [];
  for (const team of [...teams, ...background.map((each) => [each])])
    faults = faults.concat(inTurn(team, request, MAX_FAULTS - faults.length));
  return {
    faults: faults
      // Everything is healed when the safety phase ends.
      .map((fault) => (fault.untilUs <= lengthUs ? fault : { ...fault, untilUs: lengthUs }))
      .filter((fault) => fault.atUs < lengthUs)
      .sort((a, b) => a.atUs - b.atUs || a.untilUs - b.untilUs),
  };
}

/**
 * The nemeses take turns in the given order; each starts when the previous round is over
 * (tipocket's `dispatchNemesis`).
 */
function inTurn(nemeses: readonly Nemesis[], request: PlanRequest, room: number): PlannedFault[] {
  const { mode, topology, stream, lengthUs } = request;
  const faults: PlannedFault[] = [];
  const rounds = new Map<string, number>();
  let startUs = Math.min(MAX_INITIAL_DELAY_US, Math.ceil(lengthUs / 10));
  for (let turn = 0; nemeses.length > 0 && startUs < lengthUs; turn++) {
    const nemesis = nemeses[turn % nemeses.length] as Nemesis;
    const { name } = nemesis;
    const round = rounds.get(name) ?? 0;
    rounds.set(name, round + 1);
    const label = `nemesis/${name}/${round}`;
    const made = nemesis.generate({ random: stream(label), topology, startUs, endUs: lengthUs });
    if (!(made.untilUs > startUs)) {
      throw new Error(`nemesis ${name} takes no time: "untilUs" must be later than "startUs"`);
    }
    for (const { parameters = {}, ...fault } of made.faults) {
      const kind = fault.fault;
      if (!isFaultName(kind)) {
        throw new Error(`nemesis ${name}, ${kind} of ${fault.target}: ${unknownFault(kind)}`);
      }
      const given: Record<string, number | string> = {};
      for (const [key, value] of Object.entries(parameters)) {
        if (value !== undefined) given[key] = value;
      }
      faults.push({ ...fault, fault: kind, parameters: given, nemesis: name });
    }
    if (faults.length > room) throw new PlanTooLarge();
    startUs = made.untilUs;
    if (mode === 'overlap') startUs += stream(`${label}/rest`).nextInt(REST_SECONDS) * SECOND_US;
  }
  return faults;
}
