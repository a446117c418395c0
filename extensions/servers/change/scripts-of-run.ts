import { UsageError } from '../../../base/usage-error.ts';
import { capabilitiesOf } from '../../../cases/index.ts';
import type { ScriptSet } from '../../../cases/memory/scripts/script-set.ts';
import type { RunOptions } from '../../../runner/settings/options.ts';
import { readScripts } from '../../../runner/settings/read-scripts.ts';
import { changedFiles, INTEGRATION_TESTS, isTidbCheckout } from './checkout.ts';

/** The share of a run that the checkout's scripts get, if the user has named none. */
const DEFAULT_SHARE = 0.4;

/**
 * Throws a `UsageError` for scripts that cannot be read, or must not run on these servers.
 *
 * @param baseCommit is called only if there are scripts
 */
export function scriptsOfRun(
  options: RunOptions,
  isDisposable: boolean,
  baseCommit: () => string | undefined,
): ScriptSet | undefined {
  const { scripts: named, search } = options.caseOverrides;
  const isDefault = named === undefined && isDisposable && search !== 'basic' && isTidbCheckout();
  if (!capabilitiesOf(options.case).searchesMemory) return undefined;
  const scripts =
    options.sqlScripts ?? readScripts(isDefault ? [`${INTEGRATION_TESTS}/t`] : (named ?? []));
  if (scripts.length === 0) return undefined;
  if (!isDisposable) {
    throw new UsageError(
      '--scripts: a script may change any database, so it runs only on servers that Wavetank starts: use --target=local',
    );
  }
  const changed = changedFiles(baseCommit());
  return {
    scripts: scripts.map((script) => ({
      ...script,
      rank: Math.min(...script.files.map(({ name }) => rankOf(name, changed))),
    })),
    redacts: options.scriptFiles !== undefined,
    ...(isDefault && { limitUs: DEFAULT_SHARE * options.runTimeUs }),
  };
}

/**
 * The scripts that the change touches matter most, then those that are named after a changed file
 * or its folder, and then those of the executor, where memory is tracked.
 */
export function rankOf(script: string, changed: readonly string[]): number {
  const result = script.replace('/t/', '/r/').replace(/\.test$/, '.result');
  if (changed.includes(script) || changed.includes(result)) return 0;
  const [, name = ''] = /([^/]+)\.\w+$/.exec(script) ?? [];
  const isNamesake = (file: string): boolean =>
    /(?<!_test)\.go$/.test(file) &&
    file
      .replace(/\.go$/, '')
      .split('/')
      .slice(-2)
      .some((part) => part.startsWith(name));
  if (changed.some(isNamesake)) return 1;
  return script.includes('/executor/') ? 2 : 3;
}
