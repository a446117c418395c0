import type { UncheckedFault } from './fault.ts';
import type { Topology } from './targets.ts';

/** Where a nemesis gets its chances from: a stream of its own, so no other draw shifts with it. */
export interface RandomSource {
  /** A uniform integer in `[0, bound)`. */
  nextInt(bound: number): number;
}

/** The only input of one generation of faults, so that a plan is known before the run. */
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

/** A fault whose nemesis goes without saying. */
export interface FaultOfRound extends Omit<UncheckedFault, 'nemesis' | 'parameters'> {
  /**
   * Absent for a kill. TypeScript gives each fault of a list the parameters of all others, as
   * undefined.
   */
  readonly parameters?: Readonly<Record<string, number | string | undefined>> | undefined;
}

/** Project that the name and the behaviour come from: tipocket, or this one. */
export type Origin = 'tipocket' | 'wavetank';

/**
 * Something that goes wrong in the world. A nemesis is a pure function: it does nothing itself, it
 * only says which fault begins and ends when, on which target. tipocket calls it a generator.
 */
export interface Nemesis {
  /** Name on the command line, spelt as tipocket spells it. */
  readonly name: string;
  readonly origin: Origin;
  /** One line for `wavetank list nemeses`. */
  readonly summary: string;
  /** Members of PD without which it could do nothing; 1 if absent. */
  readonly leastPd?: number;
  generate(occasion: Occasion): Round;
}

/** An entry of a table of nemeses: its key is the name. */
export type NemesisEntry = Omit<Nemesis, 'name' | 'origin'>;

/** A nemesis as its author writes it. */
export type NemesisDefinition = Omit<Nemesis, 'origin'>;

/** Why a value is no nemesis; empty if it is one. */
export function problemOfNemesis(value: unknown): string {
  if (typeof value !== 'object' || value === null) return 'it is no object';
  const { name, generate }: Partial<Record<keyof Nemesis, unknown>> = value;
  if (typeof name !== 'string' || name === '') return '"name" must be a text';
  return typeof generate === 'function' ? '' : '"generate" must be a function';
}
