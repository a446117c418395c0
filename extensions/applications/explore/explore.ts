import { SECOND_US } from '../../../base/time-units.ts';
import type { RunReport } from '../../../reports/model/run-report.ts';
import { type Exercised, exercisedIn } from '../../../runner/run/exercised.ts';
import { SILENT } from '../../../runner/run/progress.ts';
import { run } from '../../../runner/run/run.ts';
import type { RunOptions } from '../../../runner/settings/options.ts';
import { addToIndex } from '../../../runner/soak/results-folder/write-index.ts';
import { userFrames } from '../node/source-positions.ts';
import { describeDivergence } from './divergence.ts';
import { ExploreError } from './explore-error.ts';
import {
  headingOf,
  paragraphs,
  pinLines,
  reportLines,
  shrinkLines,
  storyLines,
} from './failure-text.ts';
import { firstNotValid } from './other-seeds.ts';
import { type Exploration, readExploration } from './read-exploration.ts';
import type { Explored, ExploreRequest } from './request.ts';
import { inTurn, runSeed, type SeedRun } from './seed-runner.ts';
import { shrinkHere } from './shrink-here.ts';
import { Totals } from './totals.ts';

/**
 * A start is measured by the JavaScript that it loads, which, unlike its CPU time, gives the same
 * length on every machine. Each of these sizes doubles the length.
 */
const DOUBLING_BYTES = [2.5, 5].map((megabytes) => megabytes * 1e6);
/** Virtual time of all seeds, unless their number is given. */
const TOTAL_US = 1200 * SECOND_US;

interface FirstSeed {
  readonly run: SeedRun;
  /** Including this one. */
  readonly seeds: number;
}

/** Time between two lines of progress; wall ms. */
const PROGRESS_MS = 15_000;

/** Taken at once, because a test may install fake timers later. */
const wallMs = performance.now.bind(performance);

const NOT_REPEATABLE = { verdict: 'unknown', check: 'app.repeatable' } as const;

/**
 * Runs an application under faults, seed after seed, and returns what was exercised. At the first
 * seed that is not valid it throws an `ExploreError`, after it has shrunk the failure, saved its
 * report and confirmed it with a second run. Throws a `UsageError` for an invalid option.
 */
export async function explore(request: ExploreRequest): Promise<Explored> {
  const call = new Error();
  try {
    return await exploreSeeds(await readExploration(request));
  } catch (error) {
    if (!(error instanceof ExploreError)) throw error;
    // A test runner then shows the user's call, and not a line of this file.
    const frames = userFrames(call).map(({ file, position }) => `\n    at ${file}${position}`);
    error.stack = `${error.name}: ${error.message}${frames.slice(0, 1).join('')}`;
    throw error;
  }
}

async function exploreSeeds(exploration: Exploration): Promise<Explored> {
  const { options, name, stopping } = exploration;
  if (stopping()) throw aborted('before its first seed');
  const { run: first, seeds } = await runFirstSeed(exploration);
  const totals = new Totals();
  let shownMs = wallMs();
  const passed = (exercised: Exercised): void => {
    totals.add(exercised);
    if (wallMs() - shownMs < PROGRESS_MS || totals.seeds === seeds) return;
    shownMs = wallMs();
    process.stderr.write(`${name}: ${totals.seeds} of ${seeds} seeds are valid so far\n`);
  };
  let found: SeedRun | undefined = first;
  if (first.verdict === 'valid' && !stopping()) {
    await requireRepeatable(exploration, first);
    passed(exercisedIn(first.result));
    const others = Array.from({ length: seeds - 1 }, (_, i) => {
      const seed = String(BigInt.asUintN(64, BigInt(options.seed) + BigInt(i + 1)));
      return { ...options, seed, runTimeUs: first.options.runTimeUs };
    });
    found = await firstNotValid(exploration, others, passed);
  }
  if (stopping()) throw aborted(`after ${totals.seeds} of ${seeds} seeds`);
  if (found === undefined) {
    process.stderr.write(`${name}: ${totals.lines().join('\n  ')}\n`);
    return { ...totals };
  }
  throw await (found.verdict === 'unknown' ? inconclusive : failed)(exploration, found);
}

function aborted(when: string): Error {
  return Object.assign(new Error(`explore was aborted ${when}`), { name: 'AbortError' });
}

/** State that outlives a run shows when the first seed is run again. */
async function requireRepeatable({ given, stopping }: Exploration, first: SeedRun): Promise<void> {
  const second = await runSeed(first.options, given, stopping);
  if ((second.result.hash === first.result.hash && second.verdict === 'valid') || stopping())
    return;
  const heading = headingOf({ ...first, ...NOT_REPEATABLE, cause: 'a second run differs' });
  const also = second.verdict === 'valid' ? [] : [`In the second run, ${headingOf(second)}`];
  const message = paragraphs([heading], describeDivergence(first, second), also);
  const { seed } = first.options;
  throw new ExploreError(message, { ...NOT_REPEATABLE, seed, report: '', isConfirmed: false });
}

async function inconclusive(exploration: Exploration, found: SeedRun): Promise<ExploreError> {
  const { check, options } = found;
  const report = await save(exploration, options);
  const others = found.result.checks
    .filter((each) => each.verdict === 'unknown' && each.name !== check && each.examined > 0)
    .filter(({ cause }) => !found.cause.includes(cause))
    .map(({ name, cause }) => `Also ${name}: ${cause}`);
  return new ExploreError(paragraphs([headingOf(found), ...others], reportLines(report)), {
    verdict: 'unknown',
    seed: options.seed,
    check,
    report: report.summary.report,
    isConfirmed: false,
  });
}

async function failed(exploration: Exploration, found: SeedRun): Promise<ExploreError> {
  const { given, shrink, confirms, name, stopping } = exploration;
  const untilMs = wallMs() + shrink.ms;
  const isOver = (): boolean => stopping() || wallMs() >= untilMs;
  const shrunk = await shrinkHere(found, given, { events: shrink.events, isOver });
  const { options } = shrunk.after;
  // The saved run is the second one.
  const report = await save(exploration, options);
  const { hash, verdict: again } = report.summary;
  const isConfirmed = hash === shrunk.run.result.hash && again === 'invalid';
  const confirmation = isConfirmed
    ? [`Confirmed by a second run, with the same trace (${hash}).`]
    : [
        `This run does not repeat: a second run is ${again}, with another trace.`,
        ...describeDivergence(shrunk.run, await runSeed(options, given, stopping)),
      ];
  // A failure that needs the state of earlier runs may be none of the application.
  const isUnconfirmed = confirms && again !== 'invalid';
  const { verdict, check } = isUnconfirmed
    ? NOT_REPEATABLE
    : { ...found, verdict: 'invalid' as const };
  const message = paragraphs(
    [headingOf({ ...found, verdict, check })],
    shrink.ms === 0 ? [] : shrinkLines(shrunk, report),
    storyLines(report),
    [...confirmation, ...reportLines(report)],
    isUnconfirmed ? [] : pinLines(options, name),
  );
  const { seed } = found.options;
  const failure = { verdict, seed, check, report: report.summary.report, isConfirmed };
  return new ExploreError(message, failure);
}

async function save({ given, out }: Exploration, options: RunOptions): Promise<RunReport> {
  const report = await inTurn(run, {
    options,
    given,
    out,
    progress: SILENT,
    stopping: () => false,
  });
  addToIndex(out, report.summary.runDir, SILENT.say);
  return report;
}

/** Runs the first seed, and chooses the length of all runs by the cost of an instance's start. */
async function runFirstSeed(exploration: Exploration): Promise<FirstSeed> {
  const { options, given, stopping, choosesLength, seeds } = exploration;
  let factor = choosesLength ? undefined : 1;
  const first = await runSeed(options, given, (run) => {
    const bytes = factor === undefined ? run?.codeBytes() : undefined;
    if (bytes !== undefined) factor = 2 ** DOUBLING_BYTES.filter((size) => bytes > size).length;
    return stopping() || (factor ?? 1) > 1;
  });
  const runTimeUs = options.runTimeUs * (factor ?? 1);
  const run =
    runTimeUs === options.runTimeUs
      ? first
      : await runSeed({ ...options, runTimeUs }, given, stopping);
  return { run, seeds: seeds ?? (choosesLength ? Math.ceil(TOTAL_US / runTimeUs) : 20) };
}
