import type { RunReport } from '../../reports/model/run-report.ts';
import { SILENT } from '../../runner/run/progress.ts';
import { run } from '../../runner/run/run.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import { addToIndex } from '../../runner/soak/write-index.ts';
import { locationOf, userFrames } from '../modules/source-positions.ts';
import { causesOf, describeDivergence } from './divergence.ts';
import { ExploreError } from './explore-error.ts';
import {
  headingOf,
  paragraphs,
  pinLines,
  reportLines,
  shrinkLines,
  storyLines,
} from './failure-text.ts';
import {
  type Answer,
  answerAndEnd,
  askFreshProcess,
  type CallKey,
  type EarlierFailure,
  keyOfCall,
  ownTask,
  restartArguments,
  type Task,
} from './fresh-process.ts';
import { type Exploration, readExploration } from './read-exploration.ts';
import type { Explored, ExploreRequest } from './request.ts';
import { inTurn, runSeed, type SeedRun } from './seed-runner.ts';
import { shrinkHere } from './shrink-here.ts';
import { Totals } from './totals.ts';

/** Time between two lines of progress; wall ms. */
const PROGRESS_MS = 15_000;

/** Taken at once, because a test may install fake timers later. */
const wallMs = performance.now.bind(performance);

const NOT_REPEATABLE = { verdict: 'unknown', check: 'app.repeatable' } as const;

const earlier: Record<CallKey, EarlierFailure> = {};

/** Runs the options in a fresh process, or says why it could not. */
type Confirm = (options: RunOptions) => Promise<Answer | string>;

/**
 * Runs an application under faults, seed after seed, and returns what was exercised. At the first
 * seed that is not valid it throws an `ExploreError`, after it has shrunk the failure, saved its
 * report and confirmed it in a fresh process. Throws a `UsageError` for an invalid option.
 */
export async function explore(request: ExploreRequest): Promise<Explored> {
  const call = new Error();
  const key = keyOfCall(locationOf(call));
  const args = restartArguments();
  const exploration = await readExploration(request);
  const task = ownTask();
  if (task !== undefined) return inFreshProcess(exploration, key, task);
  try {
    return await exploreSeeds(exploration, (options) =>
      askFreshProcess(args, { key, options, earlier }),
    );
  } catch (error) {
    if (!(error instanceof ExploreError)) throw error;
    earlier[key] = { message: error.message, failure: error.failure };
    // A test runner then shows the user's call, and not a line of this file.
    const frames = userFrames(call).map(({ file, position }) => `\n    at ${file}${position}`);
    error.stack = `${error.name}: ${error.message}${frames.slice(0, 1).join('')}`;
    throw error;
  }
}

async function exploreSeeds(exploration: Exploration, confirm: Confirm): Promise<Explored> {
  const { options, given, seeds, name, stopping } = exploration;
  const totals = new Totals();
  let shownMs = wallMs();
  for (let i = 0; i < seeds; i++) {
    const seed = String(BigInt.asUintN(64, BigInt(options.seed) + BigInt(i)));
    const found = await runSeed({ ...options, seed }, given, stopping);
    if (stopping()) throw new Error(`explore was aborted after ${i} of ${seeds} seeds`);
    if (found.verdict === 'unknown') throw await inconclusive(exploration, found);
    if (found.verdict === 'invalid') throw await failed(exploration, found, confirm);
    if (i === 0) await requireRepeatable(exploration, found);
    totals.add(found.result);
    if (wallMs() - shownMs < PROGRESS_MS || i + 1 === seeds) continue;
    shownMs = wallMs();
    process.stderr.write(`${name}: ${i + 1} of ${seeds} seeds are valid so far\n`);
  }
  return { ...totals };
}

/** State that outlives a run shows when the first seed is run again. */
async function requireRepeatable({ given, stopping }: Exploration, first: SeedRun): Promise<void> {
  const second = await runSeed(first.options, given, stopping);
  if (second.result.hash === first.result.hash || stopping()) return;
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

async function failed(
  exploration: Exploration,
  found: SeedRun,
  confirm: Confirm,
): Promise<ExploreError> {
  const { given, shrink, confirms, name, stopping } = exploration;
  const untilMs = wallMs() + shrink.ms;
  const isOver = (): boolean => stopping() || wallMs() >= untilMs;
  const shrunk = await shrinkHere(found, given, { events: shrink.events, isOver });
  const { options } = shrunk.after;
  const report = await save(exploration, options);
  const answer = confirms ? await confirm(options) : 'confirm is false';
  const isConfirmed =
    typeof answer === 'object' &&
    answer.hash === report.summary.hash &&
    answer.verdict === 'invalid';
  const confirmation = isConfirmed
    ? [`Confirmed in a fresh process, with the same trace (${report.summary.hash}).`]
    : notConfirmedLines(answer, found);
  // A failure that needs the state of earlier seeds may be none of the application.
  const isDoubtful = typeof answer === 'object' && answer.verdict !== 'invalid';
  const { verdict, check } = isDoubtful
    ? NOT_REPEATABLE
    : { ...found, verdict: 'invalid' as const };
  const message = paragraphs(
    [headingOf({ ...found, verdict, check })],
    shrinkLines(shrunk, report),
    storyLines(report),
    [...confirmation, ...reportLines(report)],
    isDoubtful ? [] : pinLines(options, name),
  );
  const { seed } = found.options;
  const failure = { verdict, seed, check, report: report.summary.report, isConfirmed };
  return new ExploreError(message, failure);
}

function notConfirmedLines(answer: Answer | string, found: SeedRun): string[] {
  if (typeof answer === 'string') return [`Not confirmed in a fresh process: ${answer}.`];
  const outcome =
    answer.check === found.check
      ? 'fails the same check, but with another trace'
      : `is ${answer.verdict}`;
  return [`This run does not repeat: in a fresh process it ${outcome}.`, ...causesOf(found)];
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

/** Other calls end as they did in the parent, so that the script takes the same path. */
async function inFreshProcess({ given }: Exploration, key: CallKey, task: Task): Promise<Explored> {
  if (key === task.key) {
    const { verdict, check, result } = await runSeed(task.options, given, () => false);
    answerAndEnd({ verdict, check, hash: result.hash });
  }
  const before = task.earlier[key];
  if (before !== undefined) throw new ExploreError(before.message, before.failure);
  return { ...new Totals() };
}
