import type { UncheckedFault } from './faults/fault.ts';
import type { Topology } from './faults/targets.ts';

/** A nemesis's own random stream, so that its choices do not affect any others. */
export interface RandomSource {
  /** A uniform integer in `[0, bound)`. */
  nextInt(bound: number): number;
}

/** The only input for generating one round of faults, so that the plan is known before the run. */
export interface Occasion {
  readonly random: RandomSource;
  readonly topology: Topology;
  /** When the round begins, in virtual µs. */
  readonly startUs: number;
  /** When the run ends, if that is known. */
  readonly endUs?: number;
}

/** The faults of one round, and how long the nemesis keeps its turn. */
export interface Round {
  /** At least one; all end after they begin. */
  readonly faults: readonly FaultOfRound[];
  /** When the turn is over, µs; not before the last fault is healed. */
  readonly untilUs: number;
}

/** A fault as a nemesis returns it, without the name of the nemesis. */
export interface FaultOfRound extends Omit<UncheckedFault, 'nemesis' | 'parameters'> {
  /**
   * Absent for a kill. Values may be undefined, because TypeScript infers that for the parameters
   * of the other faults in an array literal.
   */
  readonly parameters?: Readonly<Record<string, number | string | undefined>> | undefined;
}

/** Project that the name and the behaviour come from: tipocket, Jepsen, or this one. */
export type NemesisOrigin = 'tipocket' | 'jepsen' | 'wavetank';

/**
 * A generator of faults. A nemesis is a pure function: it injects nothing itself, and only decides
 * which fault hits which target, and when. tipocket calls it a generator.
 */
export interface Nemesis {
  /** Name on the command line, spelled as in tipocket. */
  readonly name: string;
  readonly origin: NemesisOrigin;
  /** One line for `wavetank list nemeses`. */
  readonly summary: string;
  /** Minimum number of PD members that it needs; 1 if absent. */
  readonly leastPd?: number;
  /** It takes no turn, and runs beside the others in either mode. */
  readonly isBackground?: true;
  /** Its faults count the events of their own round, rather than those of the whole run. */
  readonly awaitsOwnEvents?: true;
  generate(occasion: Occasion): Round;
}

/** An entry of a table of nemeses: its key is the name. */
export type NemesisEntry = Omit<Nemesis, 'name' | 'origin'>;

/** A nemesis as its author writes it. */
export type NemesisDefinition = Omit<Nemesis, 'origin' | 'awaitsOwnEvents'>;

/** Why a value is not a nemesis; undefined if it is one. */
export function problemOfNemesis(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null) return 'it is not an object';
  const { name, generate }: Partial<Record<keyof Nemesis, unknown>> = value;
  if (typeof name !== 'string' || name === '') return '"name" must be a non-empty string';
  return typeof generate === 'function' ? undefined : '"generate" must be a function';
}
