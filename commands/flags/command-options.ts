import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import { MODEL_NAMES, type ModelName } from '../../checker/isolation/models.ts';
import { WORKLOAD_NAMES } from '../../checker/workloads.ts';
import { formatDuration } from '../../runner/settings/duration.ts';
import { formatScale } from '../../runner/settings/scalar.ts';
import { SETTINGS } from '../../runner/settings/settings.ts';
import { ISSUE_RUN, QUICK } from '../reproduce/issue-32624.ts';
import type { OutputFlags } from '../shared/outcome.ts';
import type { Texts } from './parse-flags.ts';
import type { OutFlags } from './resolve.ts';
import {
  defaultOf,
  jobsOption,
  settingOption,
  timeoutOption,
  withOut,
  withOutput,
} from './setting-options.ts';

export type CheckFlags = Texts<'workload' | 'model' | 'total' | 'initialValue'> &
  Pick<OutputFlags, 'json'>;

/** The default model: it allows no anomaly. */
export const STRONGEST: ModelName = 'strict-serializable';

const FORMATS = `
A history is a file of operations as Jepsen writes them (EDN, JSON or its log), one of etcd's
robustness tests, or one of Wavetank's. It may be compressed or incomplete. You can also name a
folder that holds a history, last for the latest run, or - for standard input.

Models: ${MODEL_NAMES.join(', ')
  .replace(/(.{1,90})(?: |$)/g, '$1\n  ')
  .trimEnd()}`;

export function withCheckOptions(command: Command): Command {
  return command
    .description('check histories that Jepsen or another tool recorded')
    .option('--workload <name>', `${WORKLOAD_NAMES.join(', ')} (default: detected)`)
    .option('--model <name>', `consistency model to check (default: ${STRONGEST})`)
    .option('--total <n>', 'bank: expected sum of all balances (default: that of the first read)')
    .option(
      '--initial-value <value>',
      'value of registers and counters before the first write, or any (default: nil)',
    )
    .option('--json', 'print the result as one JSON object')
    .addHelpText('after', FORMATS);
}

export type MutantsFlags = OutputFlags &
  OutFlags &
  Texts<'jobs' | 'timeout' | 'cpu' | 'markdown'> & { readonly blind?: true };

export const MUTANTS_DEFAULTS = { jobs: 2, timeoutMs: 10 * 60 * 1000, cpuSeconds: 60 } as const;

export function withMutantsOptions(command: Command): Command {
  withOut(command)
    .description('run each seeded defect (default: all); its checks must detect it')
    .addOption(jobsOption(MUTANTS_DEFAULTS.jobs))
    .addOption(timeoutOption('run', MUTANTS_DEFAULTS.timeoutMs))
    .option('--blind', 'see which seeded defects a soak finds without their tuned recipes')
    .option(
      '--cpu <duration>',
      `with --blind: CPU time of the soak for each defect (default: ${MUTANTS_DEFAULTS.cpuSeconds}s)`,
    )
    .option('--markdown <file>', 'also write the results as a Markdown page');
  return withOutput(command);
}

export type ReproduceFlags = OutputFlags & { readonly quick?: true } & OutFlags &
  Texts<'seed' | 'scale' | 'runTime' | 'nemesis' | 'jobs' | 'timeout' | 'target' | 'passwordFile'>;

/** At full size a run takes hours. */
export const REPRODUCE_DEFAULTS = { seed: '1', jobs: 2, timeoutMs: 12 * 60 * 60 * 1000 } as const;

export function withReproduceOptions(command: Command): Command {
  withOut(command)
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
    .addOption(timeoutOption('run', REPRODUCE_DEFAULTS.timeoutMs))
    .addOption(settingOption(SETTINGS.target))
    .addOption(settingOption(SETTINGS.passwordFile));
  return withOutput(command);
}

export type ShrinkFlags = OutputFlags & OutFlags & Texts<'budget' | 'jobs'>;

/** Default of `--budget`; wall ms. */
export const BUDGET_MS = 60_000;

export function withShrinkOptions(command: Command): Command {
  return withOutput(withOut(command))
    .description(
      'find the smallest run with the same failure as a run, given by folder, name, or last',
    )
    .option('--budget <duration>', `wall time limit (default: ${BUDGET_MS / 1000}s)`)
    .addOption(jobsOption());
}

export type WorkerFlags = Pick<OutputFlags, 'quiet'> & Texts<'queue' | 'jobs'>;

/** Default number of seeds that run in parallel. */
export const WORKER_JOBS = availableParallelism();

export function withWorkerOptions(command: Command): Command {
  return command
    .description('run seeds for soaks that use --queue, on any machine')
    .option('--queue <url>', 'address of the Redis server, such as redis://localhost:6379')
    .option('--jobs <n>', 'number of worker processes (default: one per core)')
    .option('--quiet', 'print nothing');
}
