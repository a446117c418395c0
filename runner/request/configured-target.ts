/** A command that tests something uses the target of the configuration file, or refuses it. */

import { formatFlags } from '../../base/format-command.ts';
import { UsageError } from '../../base/usage-error.ts';
import { type Settings, setAmong } from '../settings/settings.ts';
import { targetOf } from '../settings/target.ts';
import { configFileOf } from './config-file.ts';
import { type OutFlags, readConfig } from './resolve.ts';

/**
 * The target of a command other than `run`, with its version, unless a flag gives one. Such a
 * command injects other faults than those of the file, so it takes only a disposable target from
 * there. Throws a `UsageError` for any other.
 */
export async function configuredTarget(
  flags: OutFlags & { readonly target?: unknown },
): Promise<Pick<Settings, 'target' | 'profile'>> {
  const settings = flags.target === undefined ? await realTargetIn(flags) : undefined;
  if (settings === undefined) return {};
  if (targetOf(settings).isDisposable) return setAmong(['target', 'profile'], settings);
  throw refusal(
    flags,
    `this command uses such servers only if a flag names them: add ${formatFlags({ target: settings.target })}, or --target=sim`,
  );
}

async function realTargetIn({ config }: OutFlags): Promise<Settings | undefined> {
  const { settings } = await readConfig(config);
  return !targetOf(settings).isSimulated ? settings : undefined;
}

function refusal({ config }: OutFlags, message: string): UsageError {
  return new UsageError(`${configFileOf(config)}: target: ${message}`);
}
