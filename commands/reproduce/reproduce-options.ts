import type { Command } from 'commander';
import type { OutputFlags } from '../../runner/request/common-flags.ts';
import type { Texts } from '../../runner/request/parse-flags.ts';
import type { OutFlags } from '../../runner/request/resolve.ts';
import { formatDuration } from '../../runner/settings/duration.ts';
import { formatScale } from '../../runner/settings/scalar.ts';
import { SETTINGS } from '../../runner/settings/settings.ts';
import {
  defaultOf,
  installedVersionOption,
  jobsOption,
  settingOption,
  timeoutOption,
  withOut,
  withOutput,
  withVerbose,
} from '../flags/setting-options.ts';
import { ISSUE_RUN, QUICK } from './issue-32624.ts';

export type ReproduceFlags = OutputFlags & { readonly quick?: true } & OutFlags &
  Texts<'seed' | 'scale' | 'runTime' | 'nemesis' | 'jobs' | 'timeout' | 'target' | 'passwordFile'>;

/** At full size a run takes hours. */
export const REPRODUCE_DEFAULTS = { seed: '1', jobs: 2, timeoutMs: 12 * 60 * 60 * 1000 } as const;

export function withReproduceOptions(command: Command): Command {
  withOut(command, '"out" and "target"')
    .description(
      'reproduce a known TiDB bug on the affected version, and compare it with a fixed one',
    )
    .option('--quick', 'take seconds instead of minutes: start with a table that exceeds the quota')
    .option('--seed <number>', `64-bit number (default: ${REPRODUCE_DEFAULTS.seed})`)
    .option(
      '--scale <1/N>',
      `run at 1/N scale (default: ${defaultOf('scaleDenominator')}; with --quick: ${formatScale(QUICK.scaleDenominator)})`,
    )
    .option(
      '--run-time <duration>',
      `virtual time with faults (default: ${formatDuration(ISSUE_RUN.runTimeUs)}; with --quick: ${formatDuration(QUICK.runTimeUs)})`,
    )
    .option('--nemesis <a,b,…>', 'faults to inject (default: the six nemeses of the issue)')
    .addOption(jobsOption(REPRODUCE_DEFAULTS.jobs))
    .addOption(timeoutOption(REPRODUCE_DEFAULTS.timeoutMs))
    .addOption(settingOption(SETTINGS.target))
    .addOption(installedVersionOption())
    .addOption(settingOption(SETTINGS.passwordFile));
  return withVerbose(withOutput(command));
}
