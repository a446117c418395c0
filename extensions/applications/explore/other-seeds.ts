/** Runs the seeds after the first one, on several cores if the definition is a file. */

import { builtFile } from '../../../package-root.ts';
import { type Exercised, exercisedIn } from '../../../runner/run/exercised.ts';
import type { RunOptions } from '../../../runner/settings/options.ts';
import { WorkerPool } from '../../../runner/worker/worker-pool.ts';
import type { Exploration } from './read-exploration.ts';
import { runSeed, type SeedRun } from './seed-runner.ts';

const LIMITS = { timeoutMs: 24 * 3_600_000, graceMs: 1000 } as const;
/** Time until the workers learn of the caller's signal; wall ms. */
const WATCH_MS = 100;

/**
 * Returns the lowest seed that is not valid, so the result does not depend on the number of jobs.
 *
 * @param passed called for each valid seed
 */
export async function firstNotValid(
  { given, jobs, stopping }: Exploration,
  runs: readonly RunOptions[],
  passed: (exercised: Exercised) => void,
): Promise<SeedRun | undefined> {
  const pool = new WorkerPool({ file: process.execPath, before: [builtFile('cli.js')] });
  const aborts = runs.map(() => new AbortController());
  let next = 0;
  let found: { readonly at: number; readonly run: SeedRun } | undefined;
  const isNeeded = (at: number): boolean => !stopping() && at < (found?.at ?? runs.length);
  const here = async (options: RunOptions, at: number): Promise<void> => {
    const run = await runSeed(options, given, () => !isNeeded(at));
    if (!isNeeded(at)) return;
    if (run.verdict === 'valid') return passed(exercisedIn(run.result));
    found = { at, run };
    for (const abort of aborts.slice(at + 1)) abort.abort();
  };
  const inWorker = async (options: RunOptions, at: number): Promise<void> => {
    const { signal: stop } = aborts[at] as AbortController;
    const end = await pool.perform({ trial: options }, { ...LIMITS, stop });
    const trial =
      end.kind === 'answered' && end.answer.schema === 'wavetank.trial/1' ? end.answer : undefined;
    if (trial?.verdict === 'valid' && trial.exercised !== undefined) passed(trial.exercised);
    // Shrinking and the message need the whole run.
    else if (isNeeded(at)) await here(options, at);
  };
  const work = async (perform: typeof here): Promise<void> => {
    for (let at = next++; isNeeded(at); at = next++) await perform(runs[at] as RunOptions, at);
  };
  const watch = setInterval(() => {
    if (stopping()) for (const abort of aborts) abort.abort();
  }, WATCH_MS);
  try {
    await Promise.all(Array.from({ length: jobs }, (_, job) => work(job === 0 ? here : inWorker)));
    return found?.run;
  } finally {
    clearInterval(watch);
    await pool.close();
  }
}
