/** A failure did not recur only if the second result ran what could have shown it. */
import type { Violation } from '../../rules/violation.ts';

/** What a run or a soak has tested. */
export interface TestedScope {
  /** Virtual time is the same on every machine. */
  readonly isSimulated: boolean;
  /** The length of its workload, or the longest that a soak may generate. */
  readonly lengthUs: number;
  readonly tested: {
    /** The cases of which it has run something to a verdict. */
    readonly cases: readonly string[];
    readonly hasFaults: boolean;
    /** The checks that examined nothing, or could not decide. */
    readonly idleChecks: readonly string[];
  };
}

/** Workloads of equal settings end a little earlier or later. */
const ENOUGH_OF_LENGTH = 0.8;

/** Why B could not have shown a failure of A; undefined if it could. */
export function whyNotShown(
  [first]: readonly Violation[],
  a: TestedScope,
  b: TestedScope,
): string | undefined {
  if (first === undefined) return undefined;
  const { cases, hasFaults, idleChecks } = b.tested;
  if (cases.length === 0) return 'B has no verdict';
  if (a.isSimulated !== b.isSimulated) return 'only one result is simulated';
  // The folder of a saved run is `runs/<seed>/<case>/<time>`.
  const [, , saved = ''] = first.runDir?.split(/[/\\]/) ?? [];
  const needed = a.tested.cases.includes(saved) ? [saved] : a.tested.cases;
  const missing = needed.find((name) => !cases.includes(name));
  if (missing !== undefined) return `B did not run the case ${missing}`;
  if (idleChecks.includes(first.check)) return `B did not check ${first.check}`;
  if (a.tested.hasFaults && !hasFaults) return 'B had no faults';
  const neededUs = Math.min(a.lengthUs, first.atUs ?? a.lengthUs);
  return b.lengthUs < ENOUGH_OF_LENGTH * neededUs ? 'B was too short' : undefined;
}
