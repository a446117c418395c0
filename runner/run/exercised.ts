import type { PhasesResult } from '../phases/input-and-result.ts';

/** The work that a run has done, by which a valid result can be weighed. */
export interface Exercised {
  readonly operations: { readonly ok: number; readonly fail: number; readonly info: number };
  /** The kind of each fault that took effect. */
  readonly faults: readonly string[];
  /** Cases that each check examined, by its name. */
  readonly examined: Readonly<Record<string, number>>;
  /** The remarks of the checks that have one, by their names. */
  readonly notes: Readonly<Record<string, string>>;
}

export function exercisedIn({ tally, faults, checks }: PhasesResult): Exercised {
  const { ok, fail, info } = tally.operations;
  return {
    operations: { ok, fail, info },
    faults: faults.filter(({ tookEffect }) => tookEffect).map(({ fault }) => fault),
    examined: Object.fromEntries(checks.map(({ name, examined }) => [name, examined])),
    notes: Object.fromEntries(checks.flatMap(({ name, note }) => (note ? [[name, note]] : []))),
  };
}
