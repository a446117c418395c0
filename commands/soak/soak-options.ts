import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import { SETTING_LIST, type SettingName } from '../../runner/settings/settings.ts';
import type { RawFlags, Texts } from '../flags/parse-flags.ts';
import {
  defaultOf,
  jobsOption,
  settingOption,
  timeoutOption,
  withConfig,
  withOutput,
} from '../flags/setting-options.ts';
import type { OutputFlags } from '../shared/outcome.ts';
import { isGenerated, SWARM_DIMENSIONS } from './swarm.ts';
import { ANY_RUNS, formatRunTime, REAL_RUNS, SHORT_RUNS } from './swarm-run-time.ts';

export type SoakFlags = RawFlags &
  OutputFlags &
  Texts<'seeds' | 'shard' | 'queue' | 'runTime' | 'excludeNemesis' | 'jobs' | 'for' | 'timeout'> &
  Texts<'folder' | 'resume' | 'target' | 'nemesis' | 'maxInconclusive'> & {
    readonly config?: string | false;
    readonly untilFailure?: true;
    readonly checkDeterminism?: true;
    readonly keepPassing?: true;
    /** `false`: failures are left as large as they are. */
    readonly shrink?: boolean;
  };

export const SOAK_DEFAULTS = {
  seeds: '1..100',
  /** Of a soak that ends with the first failure, or in the morning. */
  seedsEndless: '1..1000000',
  runTime: SHORT_RUNS,
  jobs: availableParallelism(),
  timeoutMs: 15 * 60 * 1000,
} as const;

/** Settings of a run that a soak decides in another way. */
const OWN_FLAGS: readonly SettingName[] = ['seed', 'runTimeUs'];

export function withSoakOptions(command: Command): Command {
  command
    .description('run many seeds, each with a random configuration, of one case or all')
    .option(
      '--seeds <a..b>',
      `seeds to run (default: ${SOAK_DEFAULTS.seeds}; with --target: until stopped)`,
    )
    .option('--shard <k/n>', 'run only part k of n, to divide the seeds among machines')
    .option('--queue <url>', 'let each `wavetank worker` on this Redis run seeds, on any machine')
    .addOption(jobsOption())
    .option('--for <duration>', 'start no new seed after this wall time')
    .option('--until-failure', 'start no new seed after the first failure')
    .option(
      '--max-inconclusive <percent>',
      'exit 0 if at most this share of the seeds is unknown, such as 0.1%, and none failed (default: 0%)',
    )
    .option('--check-determinism', 'run each seed twice and compare the traces')
    .addOption(timeoutOption('seed', SOAK_DEFAULTS.timeoutMs))
    .option('--keep-passing', 'also keep the folders of valid runs')
    .option('--no-shrink', 'do not shrink failures (which takes at most 10m)')
    .option('--folder <folder>', 'results folder; resumes an unfinished soak')
    .option('--resume <soak>', 'resume a soak, given by folder, name, or last')
    .option('--exclude-nemesis <a,b,…>', 'never draw these nemeses')
    .option(
      '--run-time <a..b>',
      `time with faults, a value or a range (default: ${formatRunTime(ANY_RUNS)}; ` +
        `${formatRunTime(SHORT_RUNS)} for one case; ${formatRunTime(REAL_RUNS)} with --target)`,
    );
  const generated: readonly SettingName[] = SWARM_DIMENSIONS;
  for (const [name, setting] of SETTING_LIST) {
    if (OWN_FLAGS.includes(name)) continue;
    const lead = isGenerated(name) ? 'generated for each seed; if a case is named: ' : '';
    const text = () =>
      generated.includes(name) ? 'generated for each seed' : lead + defaultOf(name);
    command.addOption(settingOption(setting, text));
  }
  return withOutput(withConfig(command, 'settings for all seeds; flags override them'));
}

/** Flags of `soak merge`; they are those of `soak` that have a meaning here. */
export type MergeFlags = OutputFlags & Texts<'out' | 'folder' | 'maxInconclusive'>;

export function describeMerge(command: Command): Command {
  return command
    .description('merge the parts of a soak that ran with --shard into one')
    .addHelpText(
      'after',
      '\nFlags of soak that also work here: --folder, --max-inconclusive, --out, --json, --quiet',
    );
}
