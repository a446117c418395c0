import { cached } from '../../base/cached.ts';
import { count } from '../../base/counted.ts';
import { UsageError } from '../../base/usage-error.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import { periodicKills } from '../../nemesis/application.ts';
import { hittingWork } from '../../nemesis/in-flight.ts';
import { findNemesis } from '../../nemesis/index.ts';
import { mixWithout } from '../../nemesis/mix.ts';
import type { Nemesis } from '../../nemesis/nemesis.ts';
import { faultsOfSpan, isSpan, type PlanStep } from '../../nemesis/plan/nemesis-span.ts';
import {
  type FaultPlan,
  type FaultSource,
  inOrder,
  MAX_FAULTS,
  PlanGenerator,
  type PlanRequest,
  PlanTooLarge,
} from '../../nemesis/plan/plan.ts';
import { planWithAllTurns } from '../../nemesis/plan/short-turns.ts';
import { expand, Repeater } from '../../nemesis/plan/templates.ts';
import { aimsAtWork } from './defaults.ts';
import { formatDuration } from './duration.ts';
import { type RunOptions, topologyFor } from './options.ts';
import { isOpenEnded } from './run-length.ts';

/**
 * The plan that was given, or else the one generated from the nemeses, the topology and the seed.
 * Throws a `UsageError` if it would have too many faults. An open-ended run has no faults before
 * it starts: they come from {@link generatorOf}.
 */
export function decidePlan(options: RunOptions, nemeses = builtInNemeses(options)): FaultPlan {
  if (options.plan !== undefined) return options.plan;
  if (isOpenEnded(options)) return { faults: [] };
  try {
    return planWithAllTurns(requestOf(options, nemeses));
  } catch (error) {
    if (!(error instanceof PlanTooLarge)) throw error;
    throw new UsageError(
      `--run-time=${formatDuration(options.runTimeUs)}: a plan has at most ${count(MAX_FAULTS)} ` +
        'faults, and these nemeses would generate more: shorten the run time',
    );
  }
}

/** The source of the faults of an open-ended run: its nemeses, or the repetitions in its plan. */
export function generatorOf(options: RunOptions): FaultSource | undefined {
  const { repeated } = options.plan ?? {};
  if (repeated !== undefined) return new Repeater(repeated, requestOf(options, []));
  if (options.plan !== undefined || !isOpenEnded(options)) return undefined;
  return new PlanGenerator(requestOf(options, builtInNemeses(options)));
}

/** The faults of a run up to a time of its safety phase, including those that it generates. */
export function planUntil(options: RunOptions, untilUs: number): FaultPlan {
  const generated = generatorOf(options)?.until(untilUs) ?? [];
  return { faults: [...decidePlan(options).faults, ...generated].sort(inOrder) };
}

/** The plan that the steps of a file give for a run. Identical faults count once. */
export function planFrom(steps: readonly PlanStep[], options: RunOptions): FaultPlan {
  const request = requestOf(options, []);
  const all = steps.flatMap((step) => {
    if (!isSpan(step)) return expand(step, options.runTimeUs, request);
    const nemesis = findNemesis(step.nemesis);
    if (nemesis === undefined) throw new UsageError(`unknown nemesis "${step.nemesis}"`);
    return faultsOfSpan(step, nemesis, request);
  });
  const distinct = new Map(all.map((fault) => [JSON.stringify(fault), fault]));
  return { faults: [...distinct.values()].sort(inOrder) };
}

function builtInNemeses(options: RunOptions): Nemesis[] {
  const mix = mixWithout(options.excludedNemeses ?? []);
  const found = options.nemeses.flatMap((name) =>
    name === mix.name ? mix : (findNemesis(name) ?? []),
  );
  if (!aimsAtWork(options)) return found;
  // A nemesis that is listed twice stays one.
  const timed = new Map<Nemesis, Nemesis>();
  return found.map((nemesis) => cached(timed, nemesis, () => hittingWork(nemesis)));
}

function requestOf(options: RunOptions, nemeses: readonly Nemesis[]): PlanRequest {
  const { killEveryUs } = options.application ?? {};
  const hasKills = killEveryUs !== undefined && nemeses.length > 0;
  return {
    nemeses,
    background: hasKills ? [periodicKills(killEveryUs)] : [],
    mode: options.nemesisMode,
    topology: topologyFor(options),
    lengthUs: options.runTimeUs,
    stream: (label) => new Rng(options.seed, label),
  };
}
