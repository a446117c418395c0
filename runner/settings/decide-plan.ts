import { Rng } from '../../cluster/sim/rng.ts';
import { periodicKills } from '../../nemesis/application.ts';
import { findNemesis } from '../../nemesis/index.ts';
import { MAX_FAULTS, makePlan, type Plan, PlanTooLarge } from '../../nemesis/plan.ts';
import { count } from '../../reports/wording.ts';
import { formatDuration } from './duration.ts';
import { type RunOptions, topologyFor } from './options.ts';
import { UsageError } from './usage-error.ts';

/**
 * The plan that was given, or else the one generated from the nemeses, the topology and the seed.
 * Throws a `UsageError` if it would have too many faults.
 */
export function decidePlan(
  options: RunOptions,
  nemeses = options.nemeses.flatMap((name) => findNemesis(name) ?? []),
): Plan {
  if (options.plan !== undefined) return options.plan;
  const { killEveryUs } = options.application ?? {};
  const hasKills = killEveryUs !== undefined && nemeses.length > 0;
  try {
    return makePlan({
      nemeses,
      background: hasKills ? [periodicKills(killEveryUs)] : [],
      mode: options.nemesisMode,
      topology: topologyFor(options),
      lengthUs: options.runTimeUs,
      stream: (label) => new Rng(options.seed, label),
    });
  } catch (error) {
    if (!(error instanceof PlanTooLarge)) throw error;
    throw new UsageError(
      `--run-time=${formatDuration(options.runTimeUs)}: a plan has at most ${count(MAX_FAULTS)} ` +
        'faults, and these nemeses would generate more: shorten the run time',
    );
  }
}
