import type { Command } from 'commander';
import type { OutputFlags } from '../../runner/request/common-flags.ts';
import type { RawFlags, Texts } from '../../runner/request/parse-flags.ts';
import { formatDuration } from '../../runner/settings/duration.ts';
import { SETTING_LIST, type SettingName } from '../../runner/settings/settings.ts';
import { LEAST_TIMEOUT_MS } from '../../runner/soak/execution/batches.ts';
import { USUAL_SEEDS } from '../../runner/soak/folder/soak-seeds.ts';
import { isGenerated, SWARM_DIMENSIONS } from '../../runner/soak/swarm.ts';
import {
  ANY_RUNS,
  formatRunTime,
  REAL_RUNS,
  SHORT_RUNS,
} from '../../runner/soak/swarm-run-time.ts';
import {
  defaultOf,
  jobsOption,
  settingOption,
  withConfig,
  withOutput,
  withVerbose,
} from '../flags/setting-options.ts';

export type SoakFlags = RawFlags &
  OutputFlags &
  Texts<'seeds' | 'shard' | 'queue' | 'runTime' | 'excludeNemesis' | 'jobs' | 'for' | 'timeout'> &
  Texts<'scenario' | 'plan' | 'folder' | 'resume' | 'target' | 'nemesis' | 'maxUnknown'> & {
    readonly config?: string | false;
    readonly untilFailure?: true;
    readonly checkDeterminism?: true;
    readonly keepPassing?: true;
    readonly night?: true;
    /** `false`: failures are not shrunk. */
    readonly shrink?: boolean;
  };

export const SOAK_DEFAULTS = {
  seeds: USUAL_SEEDS,
  /** For a named case other than the ledger; unpaced, one seed would cost as much as fifty. */
  pacing: { transfersPerSecond: 100 },
} as const;

/** Settings of a run that `soak` replaces with flags of its own. */
const OWN_FLAGS: readonly SettingName[] = ['seed', 'runTimeUs'];

export function withSoakOptions(command: Command): Command {
  command
    .description('run the scenarios of the configuration file, or many seeds of one case or all')
    .option('--scenario <a,b,…>', 'run only these scenarios of the configuration file')
    .option(
      '--seeds <a..b>',
      `seeds to run; 5000.. gives only the first (default: new seeds, as many as the scenarios need, or ${SOAK_DEFAULTS.seeds}; with --for, --until-failure or --target: no limit)`,
    )
    .option('--shard <k/n>', 'run only shard k of n, to divide the seeds among machines')
    .option(
      '--queue <url>',
      'distribute the seeds through this Redis to `wavetank worker` processes',
    )
    .addOption(jobsOption())
    .option(
      '--for <duration>',
      'end after this wall time, to which the times of scenarios are scaled; long runs then heal and check',
    )
    .option('--plan <file>', 'inject the faults of this plan file in every seed')
    .option('--until-failure', 'end after the first failure')
    .option(
      '--max-unknown <percent>',
      'exit 0 if at most this share of the seeds is unknown, such as 0.1%, and none is invalid (default: 0%)',
    )
    .option('--check-determinism', 'run each seed twice and compare the traces')
    .option(
      '--timeout <duration>',
      `wall time limit for one seed (default: its longest run time, at least ${formatDuration(LEAST_TIMEOUT_MS * 1000)}; more on real servers)`,
    )
    .option('--keep-passing', 'also save valid runs')
    .option('--night', 'in GitHub Actions: leave the job summary and errors to `report --night`')
    .option('--no-shrink', 'do not shrink failures (shrinking takes at most 10m)')
    .option(
      '--folder <folder>',
      'folder of this soak, which is resumed if unfinished (default: a new one in --out)',
    )
    .option('--resume <soak>', 'resume a soak, given by folder, name, or last')
    .option(
      '--run-time <a..b>',
      `time with faults, a value or a range (default: ${formatRunTime(ANY_RUNS)}; ` +
        `${formatRunTime(SHORT_RUNS)} for one case; ${formatRunTime(REAL_RUNS)} with --target)`,
    );
  for (const [name, setting] of SETTING_LIST) {
    if (!OWN_FLAGS.includes(name))
      command.addOption(settingOption(setting, () => soakDefault(name)));
  }
  withConfig(command, 'scenarios, and settings for all seeds; flags override them');
  return withVerbose(withOutput(command));
}

/** The default of a run setting in a soak, for the help text. */
function soakDefault(name: SettingName): string {
  if (!isGenerated(name)) return defaultOf(name);
  if (SWARM_DIMENSIONS.some((dimension) => dimension === name)) return 'generated per seed';
  const named =
    name === 'transfersPerSecond'
      ? `${SOAK_DEFAULTS.pacing[name]}, or the preset's rate for ledger`
      : defaultOf(name);
  return `generated per seed; with a named case: ${named}`;
}

/** The flags of `soak` that also apply to `soak merge`. */
export type MergeFlags = OutputFlags & Texts<'out' | 'folder' | 'maxUnknown'>;
