import { failuresIn, findFailure } from '../../../runner/run/failed-check.ts';
import { type Given, kindOf } from '../../../runner/run/load-definitions.ts';
import { DEFAULTS } from '../../../runner/settings/defaults.ts';
import type { FailingRun, FirstFailing } from '../../../runner/shrink/failing-run.ts';
import { reduce } from '../../../runner/shrink/reduce.ts';
import { appRunOf, runSeed, type SeedRun } from './seed-runner.ts';

export interface ShrinkBudget {
  /** Simulated events of all trials. Unlike a time limit, it gives one result on every machine. */
  readonly events: number;
  isOver(): boolean;
}

/** Events that take as long as the start of a small child process. */
const START_EVENTS = 7500;

export interface Shrunk {
  readonly before: FailingRun;
  readonly after: FailingRun;
  /** The run of `after`. */
  readonly run: SeedRun;
  /** False if the budget has ended it. */
  readonly isComplete: boolean;
}

/**
 * The reductions of `wavetank shrink`, with the trials in this process: a definition in a test file
 * cannot be sent to a worker. Without time, the run is only made explicit.
 */
export async function shrinkHere(
  found: SeedRun,
  given: Given,
  budget: ShrinkBudget,
): Promise<Shrunk> {
  const { options } = found;
  const { concurrency } = (await kindOf(options.case, given.definition)).defaults(options);
  const caseOverrides = { concurrency, ...options.caseOverrides };
  const explicit = { ...options, nemeses: [], nemesisMode: DEFAULTS.nemesisMode, caseOverrides };
  const [failedCheck = { check: found.check, rule: '' }] = failuresIn(found.result.checks, 0);
  const asFailing = ({ options: planned, result }: SeedRun): FailingRun | undefined => {
    // The check must also decide the verdict, or the report would be about another failure.
    const failures = failuresIn(result.checks, result.planStartUs).slice(0, 1);
    const failure = findFailure(failedCheck, { failures });
    const { ok, fail, info } = result.tally.operations;
    const when = failure?.atUs !== undefined && { violationAtUs: failure.atUs };
    return failure && { options: planned, operations: ok + fail + info, ...when };
  };
  const runs = new WeakMap<FailingRun, SeedRun>();
  const tried = new Set<string>();
  let events = 0;
  const isOver = (): boolean => events >= budget.events || budget.isOver();
  const firstFailing: FirstFailing = async (candidates) => {
    for (const candidate of candidates) {
      const key = JSON.stringify(candidate);
      if (isOver()) return undefined;
      if (tried.has(key)) continue;
      tried.add(key);
      const trial = await runSeed(candidate, given, budget.isOver);
      events += trial.result.events + START_EVENTS * (appRunOf(trial.result)?.machine.started ?? 0);
      const failing = asFailing(trial);
      if (failing === undefined || budget.isOver()) continue;
      runs.set(failing, trial);
      return failing;
    }
    return undefined;
  };
  const before = asFailing({ ...found, options: explicit }) ?? { options: explicit, operations: 0 };
  const after = await reduce(before, firstFailing);
  return { before, after, run: runs.get(after) ?? found, isComplete: !isOver() };
}
