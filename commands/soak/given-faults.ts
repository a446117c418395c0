import { UsageError } from '../../base/usage-error.ts';
import { NONE, type RunOptions, topologyFor } from '../../runner/settings/options.ts';
import { FILE_LIMITS, readText } from '../../runner/settings/read-text.ts';
import { targetOf } from '../../runner/settings/target.ts';
import type { Swarm } from '../../runner/soak/swarm.ts';
import type { SoakFlags } from './soak-options.ts';

/**
 * Applies `--plan`. A plan names nodes and times, so the size of the cluster is not generated, and
 * the plan must fit both the shortest run and the longest.
 */
export async function withGivenFaults(
  swarm: Swarm,
  flags: SoakFlags,
  options: RunOptions,
): Promise<Swarm> {
  const { plan: file, nemesis, excludeNemesis } = flags;
  if (file === undefined) return swarm;
  if ((nemesis ?? excludeNemesis) !== undefined || !targetOf(options).isSimulated) {
    throw new UsageError(
      'in a soak, --plan cannot be combined with --nemesis, --exclude-nemesis or --target: remove one',
    );
  }
  const { readPlanFile } = await import('../../runner/settings/plan-file.ts');
  const text = readText('--plan', file, FILE_LIMITS.plan);
  const read = (lengthUs: number) =>
    readPlanFile(file, text, topologyFor(options), lengthUs, options.seed);
  const { toUs } = swarm.runTime;
  const fromUs = flags.runTime === undefined ? toUs : swarm.runTime.fromUs;
  read(fromUs);
  const { tidb, tikv, pd } = options;
  const pins = { ...swarm.pins, tidb, tikv, pd, nemeses: [NONE] };
  return { ...swarm, pins, runTime: { fromUs, toUs }, faults: read(toUs).templates };
}
