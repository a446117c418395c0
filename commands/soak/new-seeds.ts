/** Without `--seeds`, a soak starts from seeds that no earlier one has had. */

import { randomInt } from 'node:crypto';
import { formatCommand } from '../../base/format-command.ts';
import { parseSettings } from '../../runner/request/parse-flags.ts';
import { printed } from '../../runner/settings/replay-command.ts';
import { SETTING_LIST } from '../../runner/settings/settings.ts';
import type { SoakFlags } from './soak-options.ts';

/** No soak has more seeds, so the seeds of two builds never overlap. */
const SEEDS_OF_BUILD = 1_000_000;
const DAY_MS = 86_400_000;

/** The number of the build in GitHub Actions, GitLab and Jenkins. All of its jobs share it. */
const BUILD_NUMBERS = ['GITHUB_RUN_NUMBER', 'CI_PIPELINE_IID', 'BUILD_NUMBER'];

type Environment = Readonly<Record<string, string | undefined>>;

/** The variable that has the number of the build; undefined outside CI. */
export function buildVariable(environment: Environment = process.env): string | undefined {
  return BUILD_NUMBERS.find((name) => /^\d{1,9}$/.test(environment[name] ?? ''));
}

/** Jenkins gives a restarted build a new number, and no variable has the earlier one. */
export function retryNotice(): string | undefined {
  if (buildVariable() !== 'BUILD_NUMBER') return undefined;
  return 'a restarted Jenkins build has a new number, and so other seeds: to repeat these, give --seeds';
}

/**
 * The first seed. It is short enough to read out, and the shards of a night agree on it. A retry
 * under the same number gets the same seeds, so it cannot make a failure disappear.
 */
export function firstNewSeed(isShard: boolean, environment: Environment = process.env): number {
  const build = buildVariable(environment);
  if (build !== undefined) return Math.max(1, Number(environment[build]) * SEEDS_OF_BUILD);
  // Outside CI, the machines of a soak have only the date in common.
  if (isShard) return Math.floor(Date.now() / DAY_MS) * SEEDS_OF_BUILD;
  return randomInt(10_000, 100_000) * 1000;
}

/** The command line of a soak with its seeds, and without the flags that concern one call. */
export function repeatCommand(
  caseName: string | undefined,
  flags: SoakFlags,
  seeds: string,
): string {
  const settings = parseSettings({ ...flags, runTime: undefined, out: undefined });
  const given = SETTING_LIST.filter(([name]) => settings[name] !== undefined);
  const { config, scenario, plan, shard } = flags;
  return formatCommand('soak', caseName === undefined ? [] : [caseName], {
    ...(config === false ? { 'no-config': true } : { config }),
    scenario,
    seeds,
    shard,
    for: flags.for,
    'run-time': flags.runTime,
    plan,
    ...Object.fromEntries(given.map(([name, { flag }]) => [flag, printed(name, settings[name])])),
  });
}
