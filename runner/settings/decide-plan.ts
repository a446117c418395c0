import { count } from '../../base/counted.ts';
import { UsageError } from '../../base/usage-error.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import { periodicKills } from '../../nemesis/application.ts';
import { findNemesis } from '../../nemesis/index.ts';
import type { Nemesis } from '../../nemesis/nemesis.ts';
import {
  MAX_FAULTS,
  makePlan,
  type Plan,
  PlanGenerator,
  type PlanRequest,
  PlanTooLarge,
} from '../../nemesis/plan.ts';
import { formatDuration } from './duration.ts';
import { type RunOptions, topologyFor } from './options.ts';
import { isOpenEnded } from './run-length.ts';

/**
 * The plan that was given, or else the one generated from the nemeses, the topology and the seed.
 * Throws a `UsageError` if it would have too many faults. An open-ended run has no faults before
 * it starts: they come from {@link generatorOf}.
 */
export function decidePlan(options: RunOptions, nemeses = builtInNemeses(options)): Plan {
  if (options.plan !== undefined) return options.plan;
  if (isOpenEnded(options)) return { faults: [] };
  try {
    return makePlan(requestOf(options, nemeses));
  } catch (error) {
    if (!(error instanceof PlanTooLarge)) throw error;
    throw new UsageError(
      `--run-time=${formatDuration(options.runTimeUs)}: a plan has at most ${count(MAX_FAULTS)} ` +
        'faults, and these nemeses would generate more: shorten the run time',
    );
  }
}

/** The source of the faults of an open-ended run that was given no plan. */
export function generatorOf(options: RunOptions): PlanGenerator | undefined {
  if (options.plan !== undefined || !isOpenEnded(options)) return undefined;
  return new PlanGenerator(requestOf(options, builtInNemeses(options)));
}

function builtInNemeses({ nemeses }: RunOptions): Nemesis[] {
  return nemeses.flatMap((name) => findNemesis(name) ?? []);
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
