/** Adds to a usage error where the mistake is, or what was probably meant. */

import type { CommanderError } from 'commander';
import { formatCommand, formatFlags } from '../../base/format-command.ts';
import { UsageError } from '../../base/usage-error.ts';
import { kindNamed } from '../../cases/index.ts';
import { configFileOf } from '../../runner/request/config-file.ts';
import { camelCased } from '../../runner/request/parse-flags.ts';
import type { OutFlags } from '../../runner/request/resolve.ts';
import { isCodeFile } from '../../runner/settings/case-name.ts';
import { parseDuration } from '../../runner/settings/duration.ts';
import { isThere, readText } from '../../runner/settings/read-text.ts';
import { SETTING_LIST } from '../../runner/settings/settings.ts';
import { SYNONYMS } from '../../runner/settings/suggest.ts';
import { withOwnCaseName } from './tipocket-cases.ts';

/** The commands that take a case and its settings. */
const WITH_SETTINGS = ['run', 'soak', 'plan', 'preflight'];

/** What to type instead of arguments that the parser has refused; undefined if unknown. */
export function intendedBy(
  { code, message }: CommanderError,
  args: readonly string[],
): string | undefined {
  const [command = ''] = args;
  if (code === 'commander.unknownCommand') {
    const [name = ''] = withOwnCaseName(args);
    return kindNamed(name) || isCodeFile(name) ? formatCommand('run', [name]) : undefined;
  }
  if (!WITH_SETTINGS.includes(command)) return undefined;
  if (code === 'commander.excessArguments') {
    const bare = args.filter((_, at) => !/^-[^=]*$/.test(args[at - 1] ?? ''));
    const duration = bare.find((arg) => parseDuration(arg) !== undefined);
    return (
      duration && formatFlags(command === 'soak' ? { for: duration } : { 'run-time': duration })
    );
  }
  const flag = SYNONYMS.get(/unknown option '--([\w-]+)/.exec(message)?.[1] ?? '');
  return flag && `--${flag}`;
}

/**
 * Settings are validated after flags and file are merged, so an error begins with a flag. If the
 * value came from the file, this returns one that begins with its line.
 */
export async function withOrigin(
  error: unknown,
  command: string,
  flags: OutFlags,
): Promise<unknown> {
  if (!(error instanceof UsageError) || !WITH_SETTINGS.includes(command)) return error;
  const [, flag = '', problem = ''] = /^--([\w-]+)(?:=\S*)?: (.*)$/s.exec(error.message) ?? [];
  const [name] = SETTING_LIST.find(([, setting]) => setting.flag === flag) ?? [];
  const { resume } = flags;
  const file = configFileOf(flags.config);
  // An error of the target is about its servers, and a resumed soak has its saved settings.
  if (name === undefined || name === 'target' || resume || camelCased(flag) in flags) return error;
  if (file === false || !isThere(file)) return error;
  const { atSetting } = await import('../../runner/scenarios/config.ts');
  const located = atSetting(file, readText('--config', file), name, problem);
  return located === undefined ? error : new UsageError(located);
}
