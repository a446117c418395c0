/** Without PD and TiKV, `--target=local` starts one TiDB on its embedded store. */

import { formatFlags } from '../../base/format-command.ts';
import { ifPossible } from '../../base/if-possible.ts';
import { UsageError } from '../../base/usage-error.ts';
import { type Topology, topologyOf } from '../../nemesis/faults/targets.ts';
import { findNemesis } from '../../nemesis/index.ts';
import { conflictsAmong } from '../../runner/settings/conflicts.ts';
import { NONE, type RunOptions, topologyFor } from '../../runner/settings/options.ts';
import { checkPlan } from '../../runner/settings/plan-file.ts';
import { BACKGROUND_SETTINGS, NODE_COUNTS } from '../../runner/settings/setting-groups.ts';
import { SETTINGS, type Settings } from '../../runner/settings/settings.ts';
import type { WrittenPlan } from '../../runner/settings/written-plan.ts';
import { nemesisProblem } from './nemesis-support.ts';
import { type RealTarget, realTarget, withNodesOf } from './real-target.ts';

/**
 * Throws one `UsageError` for everything that the user has asked for, and that needs PD or TiKV.
 *
 * @param chosen the settings that are not defaults
 */
export function rejectMissingStorage(
  requested: RunOptions,
  chosen: Settings,
  plan: WrittenPlan | undefined,
): void {
  const target = realTarget(requested);
  if (!target.hasEmbeddedStore) return;
  const options = withNodesOf(target, requested);
  const counts = [...NODE_COUNTS, 'maxReplicas' as const].filter((name) => (chosen[name] ?? 1) > 1);
  const unusable = [
    ...BACKGROUND_SETTINGS.filter((name) => chosen[name] !== undefined),
    // The embedded store is a single replica.
    ...conflictsAmong(chosen, { tikv: 1 }).keys(),
  ];
  const named = plan === undefined && chosen.nemeses !== undefined ? options.nemeses : [];
  const impossible = named.filter(
    (name) => findNemesis(name) && nemesisProblem(name, target, options) !== undefined,
  );
  const lacksPlan = plan !== undefined && !canInject(plan, target, options);
  const unmet = [
    ...[...counts, ...unusable].map((name) => SETTINGS[name].flag),
    ...impossible,
    ...(lacksPlan ? ['the faults of the plan'] : []),
  ];
  if (unmet.length === 0) return;

  const possible = named.filter((name) => !impossible.includes(name));
  const flags = formatFlags({
    ...Object.fromEntries(counts.map((name) => [SETTINGS[name].flag, 1])),
    ...((impossible.length > 0 || lacksPlan) && { nemesis: possible.join() || NONE }),
  });
  const remedies = [
    ...(flags === '' ? [] : [`add ${flags}`]),
    ...unusable.map((name) => `leave out ${SETTINGS[name].flag}`),
  ];
  throw new UsageError(
    `--target=local: pd-server and tikv-server are needed for ${unmet.join(', ')}\n` +
      'install with: tiup install pd tikv\n' +
      `to test TiDB alone on its embedded store, ${remedies.join(', and ')}`,
  );
}

/** Throws a `UsageError` for a plan that would not fit a whole cluster either. */
function canInject(plan: WrittenPlan, { problemWith }: RealTarget, options: RunOptions): boolean {
  const faultsOn = (topology: Topology) =>
    checkPlan(plan, topology, options.runTimeUs, options.seed).plan.faults;
  const faults = ifPossible(() => faultsOn(topologyFor(options)));
  if (faults === undefined) faultsOn(topologyOf(options));
  return faults?.every((fault) => problemWith?.(fault) === undefined) === true;
}
