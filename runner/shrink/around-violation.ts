/**
 * The first reduction of a long run. Each trial of its full length would take minutes, but its
 * failure seldom needs more than the faults just before it.
 */
import { SECOND_US } from '../../base/time-units.ts';
import { defectFrom, parseDefect } from '../settings/seeded-defects.ts';
import type { FailingRun, PlannedOptions } from './failing-run.ts';
import { endedAfter, isLate, periodOf, withoutInterval } from './timeline.ts';

/** A plan with more faults is too large to remove them one by one. */
const MANY_FAULTS = 16;

/** A pause of this length separates two rounds of faults. */
const REST_US = 30 * SECOND_US;
/** A nemesis that never rests is cut into rounds of this length. */
const LONGEST_ROUND_US = 150 * SECOND_US;

/** Two rounds of GC. */
const CALM_US = 22 * 60 * SECOND_US;

const LEAD_US = 2 * SECOND_US;
/** In another run, the failure may take a little longer to show. */
const TAIL_US = 10 * SECOND_US;

/** How many of the latest rounds are tried, and with how many other seeds. A race needs luck. */
const ATTEMPTS = [
  { rounds: 1, seeds: 8 },
  { rounds: 2, seeds: 4 },
  { rounds: 4, seeds: 3 },
  { rounds: 12, seeds: 1 },
];

/** The candidates, cheapest first. The last one is the run itself, up to its violation. */
export function aroundViolation(run: FailingRun): PlannedOptions[] {
  const { options, violationAtUs = -1 } = run;
  if (violationAtUs < 0 || options.application !== undefined) return [];
  if (!isLate(run) && options.plan.faults.length <= MANY_FAULTS) return [];
  const atUs = Math.min(violationAtUs, options.runTimeUs);
  const faults = options.plan.faults.filter((fault) => periodOf(fault).fromUs <= atUs);
  const cut = endedAfter(
    { ...options, plan: { faults } },
    Math.min(atUs + TAIL_US, options.runTimeUs),
  );
  const starts = roundStarts(cut, atUs);
  const moved = ATTEMPTS.flatMap(({ rounds, seeds }) => {
    const fromUs = (starts.at(-rounds) ?? 0) - LEAD_US;
    if (fromUs < REST_US) return [];
    const window = movedToStart(cut, fromUs, run.setupUs);
    const others = Array.from({ length: seeds }, (_, i) => ({ ...window, seed: String(i + 1) }));
    return [window, ...others.filter(({ seed }) => seed !== window.seed)];
  });
  const isSmaller = cut.runTimeUs < options.runTimeUs || faults.length < options.plan.faults.length;
  const short = [...moved.slice(0, 1), ...withoutFaults(cut, run.setupUs), ...moved.slice(1)];
  return isSmaller ? [...short, cut] : short;
}

/** GC and other background work need time instead of faults. */
function withoutFaults(options: PlannedOptions, setupUs: number | undefined): PlannedOptions[] {
  if (options.runTimeUs < 2 * CALM_US) return [];
  const bugs = options.bugs.map((text) =>
    defectFrom(text, Math.min(parseDefect(text).fromUs, setupUs ?? 0)),
  );
  return [{ ...options, bugs, runTimeUs: CALM_US, plan: { faults: [] } }];
}

/** Long after the last fault, the time just before the violation counts as a round too. */
function roundStarts({ plan }: PlannedOptions, atUs: number): number[] {
  const starts: number[] = [];
  let busyUntilUs = Number.NEGATIVE_INFINITY;
  for (const { fromUs, untilUs } of plan.faults.map(periodOf).sort((a, b) => a.fromUs - b.fromUs)) {
    const isLong = fromUs > (starts.at(-1) ?? 0) + LONGEST_ROUND_US;
    if (fromUs > busyUntilUs + REST_US || isLong) starts.push(fromUs);
    busyUntilUs = Math.max(busyUntilUs, untilUs);
  }
  return atUs > busyUntilUs + 2 * REST_US ? [...starts, atUs - LONGEST_ROUND_US / 2] : starts;
}

/** A defect that began after the setup must not meet it now, and fail in another way. */
function movedToStart(options: PlannedOptions, fromUs: number, setupUs = 0): PlannedOptions {
  const faults = options.plan.faults.filter((fault) => periodOf(fault).untilUs > fromUs);
  const bugs = options.bugs.map((text) => {
    const beganUs = parseDefect(text).fromUs;
    return defectFrom(text, Math.min(beganUs, Math.max(setupUs, beganUs - fromUs)));
  });
  return { ...withoutInterval({ ...options, plan: { faults } }, 0, fromUs), bugs };
}
