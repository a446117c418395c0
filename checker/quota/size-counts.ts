/**
 * How large a table the ledger's verification can sum. Near its quota the same table gives different
 * endings, and a stalled region can push a much smaller one over. So a *threshold* is not the first
 * occurrence of an ending, but the size that best separates the verifications with it from the rest.
 */
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import { countNames } from '../counters.ts';
import { type Histogram, histogramOf } from '../histogram.ts';
import {
  endingOfRecord,
  firstAction,
  isBreach,
  type PressureEnding,
  type PressureRecord,
} from './pressure-record.ts';

/** `killed`: by the server's limit, below its own quota. */
export type SizeEnding = 'completed' | 'spilled' | 'cancelled' | 'panicked' | 'killed';

export type SizeEndings = Readonly<Partial<Record<SizeEnding, number>>>;

export type Threshold = {
  /** Runs, by the rows from which their verifications keep having this ending, or a worse one. */
  readonly rows: Histogram;
  /** Of those runs, the ones whose table was that large from the start. */
  readonly atStart: number;
};

/** The verifications that had an ending although their table was smaller than its threshold. */
export type EarlyEndings = {
  readonly times: number;
  /** Runs, by the rows of the first of them. */
  readonly rows: Histogram;
  /** Runs, by the kind of fault that slowed that one down, such as `kill tikv`. */
  readonly faults: Histogram;
};

/** Rows and bytes are at full size. Verifications that a fault ended, or forced to spill, are left out. */
export type SizeCounters = {
  readonly endings: SizeEndings;
  /** Runs in which the user gave the rows of the table. */
  readonly requested: number;
  /** Runs, by N of their scale 1/N. */
  readonly scale: Histogram;
  /** Runs, by each quota that their verifications had; 0: none. */
  readonly quotaBytes: Histogram;
  /** Runs, by each limit of a simulated server that ended a verification below its quota. */
  readonly serverLimitBytes?: Histogram;
  /** Runs, by their highest peak. */
  readonly peakBytes: Histogram;
  /** Runs, by the smallest and the largest table that they verified. */
  readonly fewestRows: Histogram;
  readonly mostRows: Histogram;
  /** Only of runs whose table grew under one quota. Only its worst kind of failure has one. */
  readonly thresholds?: Readonly<Partial<Record<Exclude<SizeEnding, 'completed'>, Threshold>>>;
  readonly early?: Readonly<Partial<Record<SizeEnding, EarlyEndings>>>;
};

export interface SizeFacts {
  readonly pressure: readonly PressureRecord[];
  readonly faults: readonly FaultRecord[];
  kindOfFault(fault: FaultRecord): string;
  /** N of the scale 1/N. */
  readonly scale: number;
  readonly isRequested: boolean;
}

interface Verification extends PressureRecord {
  readonly ending: SizeEnding;
  /** At full size. */
  readonly rows: number;
}

const SIZE_ENDINGS: Readonly<Partial<Record<PressureEnding, SizeEnding>>> = {
  completed: 'completed',
  throttled: 'completed',
  spilled: 'spilled',
  cancelled: 'cancelled',
  killed: 'killed',
  panicked: 'panicked',
};

const SEVERITY = { completed: 0, spilled: 1, cancelled: 2, panicked: 2, killed: 2 } as const;

/** The worst first. */
export const FAILURES = ['panicked', 'cancelled', 'killed'] as const;

/** Fewer verifications with an ending do not show that it continues. */
const LEAST_REPEATS = 3;
/** A table that has grown by less than this factor counts as having one size. */
export const LEAST_GROWTH = 1.15;
/** A fault has held up a verification that took this many times as long as the median one. */
const SLOWDOWN = 1.5;

/** Undefined until a verification has ended on its own. */
export function countSizes(facts: SizeFacts): SizeCounters | undefined {
  const { pressure, scale } = facts;
  const all = pressure.flatMap((record): Verification | [] => {
    const ending = record.isVerification && SIZE_ENDINGS[endingOfRecord(record)];
    return ending && record.rows ? { ...record, ending, rows: record.rows * scale } : [];
  });
  const [first, last] = [all[0], all.at(-1)];
  if (first === undefined || last === undefined) return undefined;
  const quotas = new Set(all.map(({ quotaBytes }) => String(quotaBytes * scale)));
  const limits = all.flatMap(
    (one) => (!isBreach(one) && firstAction(one, 'kill')?.limitBytes) || [],
  );
  const peak = all.reduce((most, { peakBytes = 0 }) => Math.max(most, peakBytes), 0);
  const hasGrown = quotas.size === 1 && last.rows >= LEAST_GROWTH * first.rows;
  return {
    endings: countNames(all.map(({ ending }) => ending)),
    requested: Number(facts.isRequested),
    scale: { [scale]: 1 },
    quotaBytes: countNames(quotas),
    ...(limits.length > 0 && {
      serverLimitBytes: countNames(new Set(limits.map((bytes) => String(bytes * scale)))),
    }),
    peakBytes: histogramOf(peak > 0 ? [peak * scale] : []),
    fewestRows: rowsOf(first),
    mostRows: rowsOf(last),
    ...(hasGrown && countThresholds(all, facts)),
  };
}

function countThresholds(
  all: readonly Verification[],
  facts: SizeFacts,
): Pick<SizeCounters, 'thresholds' | 'early'> {
  const failure = FAILURES.find((name) => all.some(({ ending }) => ending === name)) ?? 'cancelled';
  const failsFrom = splitOf(all, failure);
  const leavesMemoryFrom = splitOf(all, 'spilled') ?? all.length;
  // A query may go from memory straight to its cancellation.
  const spillsFrom = leavesMemoryFrom < (failsFrom ?? all.length) ? leavesMemoryFrom : undefined;
  const starts = [
    ['spilled', spillsFrom],
    [failure, failsFrom],
  ] as const;
  const thresholds = starts.flatMap(([ending, from]) => {
    const start = from === undefined ? undefined : all[from];
    return start ? [[ending, { rows: rowsOf(start), atStart: Number(from === 0) }] as const] : [];
  });
  const early = starts.flatMap(([ending, from = failsFrom]) => {
    // A single kill says nothing about the size, because the search fills the heap on purpose.
    const own = all.slice(0, from).filter((one) => one.ending === ending && ending !== 'killed');
    const [first] = own;
    if (first === undefined) return [];
    const faults = countNames(delayingFault(first, all, facts));
    return [[ending, { times: own.length, rows: rowsOf(first), faults }] as const];
  });
  return { thresholds: Object.fromEntries(thresholds), early: Object.fromEntries(early) };
}

/**
 * The index from which the verifications with this ending, or a worse one, outnumber the others by
 * the most. Of equal ones it is the latest. Undefined if too few of them follow it.
 */
function splitOf(all: readonly Verification[], ending: SizeEnding): number | undefined {
  let best = { from: 0, lead: 0, repeats: 0 };
  let [lead, repeats] = [0, 0];
  for (let from = all.length - 1; from >= 0; from--) {
    const hasIt = SEVERITY[(all[from] as Verification).ending] >= SEVERITY[ending];
    lead += hasIt ? 1 : -1;
    repeats += Number(hasIt);
    if (lead > best.lead) best = { from, lead, repeats };
  }
  return best.repeats >= LEAST_REPEATS ? best.from : undefined;
}

/** While one region stalls, the responses of the others wait unread in memory. */
function delayingFault(
  { fromUs, untilUs }: Verification,
  all: readonly Verification[],
  { faults, kindOfFault }: SizeFacts,
): string[] {
  const durations = all.map((one) => one.untilUs - one.fromUs).sort((a, b) => a - b);
  if (untilUs - fromUs < SLOWDOWN * (durations[durations.length >> 1] ?? 0)) return [];
  const overlapOf = (fault: FaultRecord): number =>
    Math.min(untilUs, fault.untilUs) - Math.max(fromUs, fault.atUs);
  // A scheduler or a skew may last for the whole run, and stalls nothing.
  const stalling = faults.filter(
    (fault) => overlapOf(fault) > 0 && fault.fault !== 'scheduler' && fault.fault !== 'skew',
  );
  return stalling
    .sort((a, b) => overlapOf(b) - overlapOf(a))
    .slice(0, 1)
    .map(kindOfFault);
}

/** Three digits keep the rows that the user gave, and keep the sums of a soak small. */
function rowsOf({ rows }: Verification): Histogram {
  return { [Number(rows.toPrecision(3))]: 1 };
}
