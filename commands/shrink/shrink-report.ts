import type { PlannedFault } from '../../nemesis/fault.ts';
import { formatDuration } from '../../runner/settings/duration.ts';
import type { Boundary } from './boundary.ts';

/** The failure that a run keeps while everything else is taken away from it. */
export interface Anomaly {
  readonly check: string;
  /** The assertion about the cluster that was violated; else empty. */
  readonly rule: string;
}

/** Output of `shrink --json`, also kept beside the shrunk run. */
export interface ShrinkReport extends Anomaly {
  readonly schema: 'wavetank.shrink/1';
  /** Folder of the run that was made smaller. */
  readonly run: string;
  /** `complete`: nothing that is tried can be left out any more. */
  readonly ending: 'complete' | 'time' | 'stopped';
  readonly before: RunSize;
  readonly after: RunSize;
  /** Contribution to the failure of each fault and each seeded defect that is left. */
  readonly contributions: readonly Contribution[];
  /** From when on it was lost; absent if its failure has no moment, or there was no time to see. */
  readonly noReturn?: PointOfNoReturn;
  /** Runs that were tried. */
  readonly trials: number;
  readonly wallSeconds: number;
  /** Files of the shrunk run. */
  readonly plan: string;
  readonly config: string;
  /** The shell line that runs it, in any folder. */
  readonly command: string;
}

export interface RunSize {
  readonly faults: number;
  readonly clients: number;
  readonly nodes: number;
  readonly operations: number;
  /** Length of the safety phase in virtual time. */
  readonly seconds: number;
}

/** Contribution of a part of a failing run to its failure. */
export interface Contribution {
  /** A fault, or else the name of a seeded defect. */
  readonly part: PlannedFault | string;
  /** Result of the run without it: `valid`, another failure, or `not tried`. */
  readonly without: string;
  /** From where on its numbers make the run fail; those that may be anything are left out. */
  readonly limits: readonly Limit[];
}

/** From where on a number of a fault makes the run fail. */
export interface Limit extends Boundary {
  /** `length`, or a parameter of the fault. */
  readonly of: string;
}

/** From when on a run was lost; virtual µs from the start of the safety phase. */
export interface PointOfNoReturn {
  /** With other chances from here on it failed all the same. 0: every course of events fails. */
  readonly lostAtUs: number;
  /** The latest moment from which a branch did not fail; absent if there is none. */
  readonly openAtUs?: number;
  /** Branches tried from there, … */
  readonly branches: number;
  /** … and those of them that failed. */
  readonly failed: number;
}

/** Contribution of a part to the failure, for a person. */
export interface ContributionInWords {
  readonly part: string;
  readonly without: string;
  readonly breaksAt: readonly string[];
}

/** Names the part, the result of the run without it, and the limits of its numbers. */
export function contributionInWords({ part, without, limits }: Contribution): ContributionInWords {
  if (typeof part === 'string') return { part: `defect ${part}`, without, breaksAt: [] };
  const { fault, target, atUs, untilUs } = part;
  const when = `from ${formatDuration(atUs)} to ${formatDuration(untilUs)}`;
  return { part: `${fault} ${target} ${when}`, without, breaksAt: limits.map(limitInWords) };
}

/** `243ms of offset, not at 242ms`. */
function limitInWords({ of, breaksAt, holdsAt }: Limit): string {
  const isTime = of === 'length' || of.endsWith('Us');
  const shown = (value: number): string =>
    isTime ? `${value < 0 ? '-' : ''}${formatDuration(Math.abs(value))}` : String(value);
  return `${shown(breaksAt)} of ${of.replace(/Us$/, '')}, not at ${shown(holdsAt)}`;
}
