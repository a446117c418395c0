import { SECOND_US } from '../../base/time-units.ts';
import type { PlannedFault, Template } from '../faults/fault.ts';
import { isFaultName, unknownFault } from '../faults/fault-kinds.ts';
import type { Topology } from '../faults/targets.ts';
import type { FaultOfRound, Nemesis, RandomSource } from '../nemesis.ts';
import { awaitingWithin } from './round.ts';

/**
 * A plan: every fault of a run, in order of `atUs`. Times count from the start of the safety phase,
 * so that a plan does not depend on how long the case took to load its tables.
 */
export interface FaultPlan {
  readonly faults: readonly PlannedFault[];
  /** Only of an open-ended run: faults that are added as it goes on. */
  readonly repeated?: readonly Template[];
}

/** Adds faults to an open-ended run. */
export type FaultSource = Pick<PlanGenerator, 'until'>;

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
  /** When the first round begins, in µs; absent: after a short delay. */
  readonly startUs?: number;
  /** Length of the safety phase in µs; no fault outlives it. */
  readonly lengthUs: number;
  /** Returns the random stream of a label; the same label gives the same stream. */
  readonly stream: (label: string) => RandomSource;
}

/** In `overlap` a nemesis rests for less than this many seconds after each round. */
const REST_SECONDS = 60;

/** Limit on the delay before the first fault. A fault before any commit has nothing to destroy. */
const MAX_INITIAL_DELAY_US = 10 * SECOND_US;

export function initialDelayUs(lengthUs: number): number {
  return Math.min(MAX_INITIAL_DELAY_US, Math.ceil(lengthUs / 10));
}

/** Generates the whole plan. */
export function makePlan(request: PlanRequest): FaultPlan {
  return { faults: new PlanGenerator(request).until(request.lengthUs) };
}

/**
 * Generates a plan round by round, so that a run need not know its length. Each round of each
 * nemesis has its own random stream, so that omitting a nemesis changes the times of the others,
 * but not their faults.
 */
export class PlanGenerator {
  private readonly teams: readonly Team[];
  private generated = 0;

  constructor(private readonly request: PlanRequest) {
    const nemeses = request.nemeses.filter(({ isBackground }) => !isBackground);
    const background = [
      ...(request.background ?? []),
      ...new Set(request.nemeses.filter(({ isBackground }) => isBackground)),
    ];
    // In `overlap`, a nemesis that is listed twice runs once.
    const teams =
      request.mode === 'overlap' ? [...new Set(nemeses)].map((each) => [each]) : [nemeses];
    this.teams = [...teams, ...background.map((each) => [each])]
      .filter((members) => members.length > 0)
      .map((members) => new Team(members, request));
  }

  /**
   * The faults of the rounds that begin before `untilUs` and were not returned before, in order.
   * Throws `PlanTooLarge`.
   */
  until(untilUs: number): PlannedFault[] {
    const { lengthUs } = this.request;
    const faults: PlannedFault[] = [];
    for (const team of this.teams) {
      while (team.startUs < Math.min(untilUs, lengthUs)) {
        for (const fault of team.nextRound()) faults.push(fault);
        if (this.generated + faults.length > MAX_FAULTS) throw new PlanTooLarge();
      }
    }
    this.generated += faults.length;
    return endedAt(faults, lengthUs).sort(inOrder);
  }
}

/** Everything is healed when the safety phase ends. */
export function endedAt(faults: readonly PlannedFault[], lengthUs: number): PlannedFault[] {
  return faults
    .filter((fault) => fault.atUs < lengthUs && (fault.after?.fromUs ?? 0) < lengthUs)
    .map((fault) => (fault.untilUs <= lengthUs ? fault : { ...fault, untilUs: lengthUs }));
}

/** The order of a plan. */
export function inOrder(a: PlannedFault, b: PlannedFault): number {
  return a.atUs - b.atUs || a.untilUs - b.untilUs;
}

/**
 * Nemeses that take turns in the given order; each starts when the previous round is over
 * (tipocket's `dispatchNemesis`).
 */
class Team {
  /** When the next round begins. */
  startUs: number;
  private turn = 0;
  private readonly rounds = new Map<string, number>();

  constructor(
    private readonly members: readonly Nemesis[],
    private readonly request: PlanRequest,
  ) {
    this.startUs = request.startUs ?? initialDelayUs(request.lengthUs);
  }

  nextRound(): PlannedFault[] {
    const { members, rounds, startUs } = this;
    const { mode, topology, stream, lengthUs } = this.request;
    const nemesis = members[this.turn++ % members.length] as Nemesis;
    const { name } = nemesis;
    const round = rounds.get(name) ?? 0;
    rounds.set(name, round + 1);
    const label = `nemesis/${name}/${round}`;
    const made = nemesis.generate({ random: stream(label), topology, startUs, endUs: lengthUs });
    if (!(made.untilUs > startUs)) {
      throw new Error(`nemesis ${name} takes no time: "untilUs" must be later than "startUs"`);
    }
    const restSeconds = mode === 'overlap' ? stream(`${label}/rest`).nextInt(REST_SECONDS) : 0;
    this.startUs = made.untilUs + restSeconds * SECOND_US;
    // Counted from the start of the run, the events of all rounds would come in its first minutes.
    const isFirst = this.turn === 1 && this.request.startUs === undefined;
    const isLate = !isFirst && nemesis.awaitsOwnEvents;
    return made.faults.map((fault) =>
      planned(isLate ? awaitingWithin(fault, startUs, made.untilUs) : fault, name),
    );
  }
}

function planned({ parameters = {}, ...fault }: FaultOfRound, nemesis: string): PlannedFault {
  const kind = fault.fault;
  if (!isFaultName(kind)) {
    throw new Error(`nemesis ${nemesis}, ${kind} of ${fault.target}: ${unknownFault(kind)}`);
  }
  const given: Record<string, number | string> = {};
  for (const [key, value] of Object.entries(parameters)) {
    if (value !== undefined) given[key] = value;
  }
  return { ...fault, fault: kind, parameters: given, nemesis };
}
