import { count } from '../../base/counted.ts';
import {
  formatBytes,
  formatRoughBytes,
  formatRows,
  roughly,
  SIMULATED_MACHINE_BYTES,
} from '../../base/full-size.ts';
import { totalOf } from '../counters.ts';
import type { Histogram } from '../histogram.ts';
import { describeEndings, formatTimes } from '../quota/pressure-words.ts';
import {
  countSizes,
  FAILURES,
  LEAST_GROWTH,
  type SizeCounters,
  type Threshold,
} from '../quota/size-counts.ts';
import { describeFaultKind, kindOfFault } from '../recovery/downtime-words.ts';
import type { RunCheck } from './run-check.ts';

const QUERY = 'The query that sums all balances';

const PRESENT = {
  spilled: 'spills',
  cancelled: 'is cancelled',
  panicked: 'panics',
  killed: "is killed by the server's limit",
} as const;
const PAST = {
  completed: 'completed in memory',
  spilled: 'spilled',
  cancelled: 'was cancelled',
  panicked: 'panicked',
  killed: "was killed by the server's limit",
} as const;

const WORST_FIRST = [...FAILURES, 'spilled'] as const;

/** How large a table the ledger's verification can sum, in the numbers of production. */
export const SIZE: RunCheck<SizeCounters> = {
  name: 'size',
  start: () => ({
    count: ({ size, pressure, effectiveFaults: faults }) =>
      size &&
      countSizes({
        ...size,
        pressure,
        faults,
        kindOfFault: (fault) => kindOfFault(fault, size.nodes),
      }),
  }),
  describe(counters, { runs }) {
    const { requested, endings } = counters;
    const lines = describeSize(counters, runs);
    const hasLeftMemory = totalOf(endings) > (endings.completed ?? 0);
    const isOfInterest = requested > 0 || (hasLeftMemory && isUniform(counters, runs));
    // The sentences share their lines, so that a result stays short.
    const paragraph = [lines.join(' ')];
    return { row: isOfInterest ? { lines: paragraph } : { lines: [], details: paragraph } };
  },
};

/** Seeds with different quotas or scales have no size in common. */
function isUniform({ scale, quotaBytes }: SizeCounters, runs: number): boolean {
  return runs === 1 || (valuesOf(scale).length === 1 && valuesOf(quotaBytes).length === 1);
}

/** Whole sentences. */
export function describeSize(counters: SizeCounters, runs = 1): string[] {
  const { endings } = counters;
  const limit = describeServerLimit(counters);
  if (!isUniform(counters, runs)) return [`${QUERY} ${describeEndings(endings, PAST)}.`, ...limit];
  const thresholds = thresholdsIn(counters, runs).map(([ending, threshold], i) =>
    describeThreshold(ending, threshold, i === 0 ? ' rows' : ''),
  );
  // In a soak, the threshold of the other seeds would hide the failures of a seed that has none.
  const hidesFailures =
    runs > 1 &&
    (['cancelled', 'panicked'] as const).some(
      (ending) => endings[ending] && totalOf(counters.thresholds?.[ending]?.rows) < runs,
    );
  if (thresholds.length === 0 || hidesFailures) {
    const { peak } = summarizeSize(counters);
    const facts = describeFacts(counters, peak && `peak about ${peak}`);
    const outcome = describeEndings(endings, PAST);
    return [`${QUERY} ${outcome}, ${describeTable(counters)}${facts}.`, ...limit];
  }
  const early = runs === 1 ? describeEarly(counters) : [];
  // A single kill says nothing about the size, and the sentences then leave it out.
  const { killed, panicked } = counters.thresholds ?? {};
  const first = `${QUERY} ${thresholds.join(', and ')}${describeFacts(counters)}.`;
  return [first, ...early, ...(killed || panicked ? limit : [])];
}

/** By default the limit follows from the simulated machine, which need not be like the user's. */
function describeServerLimit({ serverLimitBytes }: SizeCounters): string[] {
  if (serverLimitBytes === undefined) return [];
  const machine = `a simulated machine of ${formatBytes(SIMULATED_MACHINE_BYTES)}`;
  const limit = describeBytes(valuesOf(serverLimitBytes));
  return [`The server's limit was ${limit}, on ${machine}; --server-memory-limit sets it.`];
}

/** `1 GiB`, or `1 GiB to 2 GiB`. */
function describeBytes(sorted: readonly number[]): string {
  return [...new Set([sorted[0] ?? 0, sorted.at(-1) ?? 0].map(formatBytes))].join(' to ');
}

/** The thresholds that every run has, the mildest first. */
export function thresholdsIn(
  { thresholds = {} }: SizeCounters,
  runs = 1,
): (readonly [keyof typeof PRESENT, Threshold])[] {
  return WORST_FIRST.toReversed().flatMap((ending) => {
    const threshold = thresholds[ending];
    return threshold && totalOf(threshold.rows) === runs ? [[ending, threshold] as const] : [];
  });
}

/** `spills from about 3 million rows`. If the table began that large, the threshold is lower. */
export function describeThreshold(
  ending: keyof typeof PRESENT,
  { rows, atStart }: Threshold,
  unit: string,
): string {
  const size = describeRange(valuesOf(rows).map(roughly));
  return `${PRESENT[ending]} ${atStart > 0 ? 'already at' : 'from'} about ${size}${unit}`;
}

/** A failure outranks a spill. One that is within the rounding of its threshold says nothing new. */
function describeEarly({ early = {}, thresholds = {} }: SizeCounters): string[] {
  for (const ending of WORST_FIRST) {
    const { times = 0, rows, faults = {} } = early[ending] ?? {};
    const [size] = valuesOf(rows).map(roughly);
    const [threshold] = valuesOf(thresholds[ending]?.rows).map(roughly);
    if (size === undefined || size === threshold) continue;
    const where = `${times === 1 ? 'at' : 'first at'} ${formatRows(size)}`;
    const parts = [formatTimes(times), where, ...Object.keys(faults).map(describeFaultKind)];
    return [`${threshold ? 'Below that size it' : 'It'} ${PAST[ending]} ${parts.join(', ')}.`];
  }
  return [];
}

/** `at 50 million rows`, or `while the table grew from 3 million to 4 million rows`. */
function describeTable({ fewestRows, mostRows }: SizeCounters): string {
  const [fewest = 0, most = 0] = [valuesOf(fewestRows)[0], valuesOf(mostRows).at(-1)];
  if (most < LEAST_GROWTH * fewest) return `at ${formatRows(fewest)} rows`;
  return `while the table grew from ${describeRange([fewest, most])} rows`;
}

/** `3 million`, or `3 million to 4 million`. */
function describeRange(sorted: readonly number[]): string {
  const ends = [sorted[0] ?? 0, sorted.at(-1) ?? 0].map(formatRows);
  return [...new Set(ends)].join(' to ');
}

/** ` (quota 1 GiB; production sizes, from a 1/1024 scale model)`. */
function describeFacts({ quotaBytes, scale }: SizeCounters, ...others: string[]): string {
  const quotas = valuesOf(quotaBytes);
  const quota = quotas.some((bytes) => bytes > 0) && `quota ${describeBytes(quotas)}`;
  const scales = valuesOf(scale).filter((denominator) => denominator > 1);
  const facts = [...others, quota].filter(Boolean).join(', ');
  const models = scales.map((n) => `production sizes, from a 1/${n} scale model`);
  const text = [facts, ...models].filter(Boolean).join('; ');
  return text && ` (${text})`;
}

export function hasFailure({ endings }: Pick<SizeCounters, 'endings'>): boolean {
  return FAILURES.some((ending) => endings[ending]);
}

/** For a table: the worst ending, as in `cancelled 3 of 5`, and the highest peak if it is known. */
export function summarizeSize({ endings, peakBytes }: Pick<SizeCounters, 'endings' | 'peakBytes'>) {
  const worst = WORST_FIRST.find((ending) => endings[ending]) ?? 'completed';
  const [times = 0, all] = [endings[worst], totalOf(endings)];
  const highest = valuesOf(peakBytes).at(-1);
  return {
    verification: times === all ? worst : `${worst} ${count(times)} of ${count(all)}`,
    peak: highest === undefined ? '' : formatRoughBytes(highest),
  };
}

/** N of the scale 1/N of one run. The figures of an earlier release are taken as they are. */
export function scaleIn(counters: SizeCounters | undefined): number {
  return valuesOf(counters?.scale)[0] ?? 1;
}

function valuesOf(histogram: Histogram = {}): number[] {
  return Object.keys(histogram)
    .map(Number)
    .sort((a, b) => a - b);
}
