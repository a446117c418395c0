import { UsageError } from '../../base/usage-error.ts';
import { withTopology } from '../../runner/request/resolve.ts';
import { NONE, topologyFor } from '../../runner/settings/options.ts';
import { targetOf } from '../../runner/settings/target.ts';
import type { WrittenPlan } from '../../runner/settings/written-plan.ts';
import type { Swarm } from '../../runner/soak/swarm.ts';
import { restrictSwarm, type SoakStart } from './restrict-swarm.ts';

/**
 * Applies a plan. A plan names nodes and times, so the size of the cluster is not generated, and
 * the plan must fit both the shortest run and the longest.
 *
 * @param hasRunTime whether the user has given one; otherwise every run gets the longest
 */
export async function withGivenFaults(
  swarm: Swarm,
  written: WrittenPlan,
  start: SoakStart,
  hasRunTime: boolean,
): Promise<Swarm> {
  const { plan: file, nemesis, excludeNemesis } = start.flags;
  if (file !== undefined && (nemesis ?? excludeNemesis) !== undefined)
    throw new UsageError(
      '--plan cannot be combined with --nemesis or --exclude-nemesis: remove one',
    );
  const { checkPlan } = await import('../../runner/settings/plan-file.ts');
  const options = await withTopology(start.options);
  const read = (lengthUs: number) =>
    checkPlan(written, topologyFor(options), lengthUs, options.seed);
  const { toUs } = swarm.runTime;
  const fromUs = hasRunTime ? swarm.runTime.fromUs : toUs;
  read(fromUs);
  const { plan, steps } = read(toUs);
  const { tidb, tikv, pd } = options;
  const counts = targetOf(options).topology === 'flags' && { tidb, tikv, pd };
  const pins = { ...swarm.pins, ...counts, nemeses: [NONE] };
  const planned = { ...swarm, pins, runTime: { fromUs, toUs }, faults: steps };
  return restrictSwarm(planned, { ...start, options: { ...options, plan } });
}
