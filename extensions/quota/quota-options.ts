import type { Command } from 'commander';
import type { CommandOptions } from '../../commands/extension-points.ts';
import {
  defaultOf,
  settingOption,
  withEvidence,
  withOut,
  withOutput,
} from '../../commands/flags/setting-options.ts';
import type { OutputFlags } from '../../runner/request/common-flags.ts';
import type { Texts } from '../../runner/request/parse-flags.ts';
import type { OutFlags } from '../../runner/request/resolve.ts';
import { formatDuration } from '../../runner/settings/duration.ts';
import { SETTINGS } from '../../runner/settings/settings.ts';

export type QuotaFlags = OutputFlags &
  OutFlags &
  Texts<'target' | 'passwordFile' | 'log' | 'tmpStoragePath' | 'tidbVersion'> &
  Texts<'from' | 'upTo' | 'downTo' | 'rounds' | 'timeout' | 'killTimeout'> & {
    readonly yes?: true;
    readonly deterministic?: true;
    readonly remedies: boolean;
  };

export const QUOTA_DEFAULTS = {
  rounds: 2,
  timeoutMs: 600_000,
  /** Once the query has completed, its time limit is this multiple of its time, or the minimum. */
  slowdown: 30,
  minTimeoutMs: 60_000,
  killTimeoutMs: 30_000,
} as const;

const duration = (ms: number): string => formatDuration(ms * 1000);

export function declareCommand(command: Command): Command {
  const { rounds, timeoutMs, slowdown, minTimeoutMs, killTimeoutMs } = QUOTA_DEFAULTS;
  const adaptive = `${slowdown} times the first execution, from ${duration(minTimeoutMs)} to ${duration(timeoutMs)}`;
  withEvidence(
    command
      .argument('<query.sql>')
      .description('run your query under falling memory quotas, and check that it degrades cleanly')
      .option(
        '--target <address,…>',
        'sim, local, or mysql://user@host:port/database; each one gets a column',
      ),
  )
    .addOption(settingOption(SETTINGS.expectedFindings))
    .option('--from <size>', "first quota (default: the server's tidb_mem_quota_query)")
    .option('--up-to <size>', 'if the first quota is too small, double it up to this size')
    .option('--down-to <size>', 'last quota (default: 1KiB)')
    .option('--rounds <n>', `executions under each quota (default: ${rounds})`)
    .option('--no-remedies', 'try no session variables that may save the query')
    .option('--deterministic', 'the query has one correct result, despite LIMIT or the like')
    .option('--timeout <duration>', `time limit of each statement (default: ${adaptive})`)
    .option(
      '--kill-timeout <duration>',
      `a statement that runs this long after KILL hangs (default: ${duration(killTimeoutMs)})`,
    )
    .option(
      '--tidb-version <version>',
      `the simulated version (default: ${defaultOf('profile')}), or one of TiUP for --target=local`,
    );
  return withOutput(withOut(command, '"out", "target" and "expected-findings"'));
}

export const HELP_PAGE: CommandOptions['HELP_PAGE'] = {
  common: ['target', 'password-file', 'yes', 'from', 'log', 'tidb-version'],
  examples: [
    'quota report.sql --target mysql://app@staging:4000/shop',
    'quota report.sql --target mysql://app@old,mysql://app@new --yes',
    'quota tables-and-query.sql',
  ],
  notes: [
    'The file, or - for standard input, contains one read-only SELECT. If statements that ' +
      "create and fill tables precede it, everything runs in a database of Wavetank's own. " +
      'Without --target, the result is an estimate from the simulation.',
  ],
};
