import type { Application } from '../../../cases/shared/case-definition.ts';
import type { RunRequest } from '../../../library/run.ts';

/** One fault of a plan, as in a plan file. */
export interface PinnedFault {
  /** Start and end, from the start of the faults: `1.5s`. */
  readonly at: string;
  readonly until: string;
  /** Its kind: `cut`, `kill`, `deadlock`, … */
  readonly fault: string;
  /** A node or an instance: `tidb-0`, `app-0`. */
  readonly target: string;
  readonly parameters?: Readonly<Record<string, number | string>>;
  /** Its label in reports. */
  readonly nemesis?: string;
}

/** The input of `explore`: an application, and the settings of `wavetank run`. */
export interface ExploreRequest extends Omit<RunRequest, 'case' | 'plan' | 'seed'> {
  /** The result of `defineApp`, or the path of a file whose default export it is. */
  readonly case: Application | string;
  /** The first seed; default 1. */
  readonly seed?: string | number;
  /** Number of consecutive seeds; default 1 if `seed` is given, or else 20 virtual minutes. */
  readonly seeds?: number;
  /** The faults of every seed, or a plan file; default: generated from `nemesis` and the seed. */
  readonly plan?: readonly PinnedFault[] | string;
  /** Wall time for shrinking a failure, such as `2m`; default at most 30 s. `false`: none. */
  readonly shrink?: string | false;
  /** Seeds that run at the same time if `case` is a path; default: one for each core. */
  readonly jobs?: number;
  /** `false` reports a failure even if a second run does not confirm it. */
  readonly confirm?: boolean;
  /**
   * An `AbortSignal`, such as the test's. It ends all runs, and `explore` throws an `AbortError`.
   */
  readonly signal?: { readonly aborted: boolean };
}

/** Totals over the seeds of an `explore` that found nothing. */
export interface Explored {
  readonly seeds: number;
  /** Requests by outcome. */
  readonly requests: { readonly ok: number; readonly fail: number; readonly info: number };
  /** Faults that took effect, by kind. */
  readonly faults: Readonly<Record<string, number>>;
  /** Cases that each check examined, by its name. A check with none was not exercised. */
  readonly examined: Readonly<Record<string, number>>;
  /**
   * Remarks of the checks, such as a kind of request that was too rare, with their numbers of
   * seeds.
   */
  readonly notes: Readonly<Record<string, number>>;
}
