/** Finds the configuration file of the working directory, and the files that only resemble it. */

import { readdirSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { distance } from 'fastest-levenshtein';
import { formatFlags } from '../../base/format-command.ts';
import { ifPossible } from '../../base/if-possible.ts';
import { UsageError } from '../../base/usage-error.ts';
import { isThere } from '../settings/read-text.ts';

/** The name that `init` writes. */
export const DEFAULT_CONFIG = 'harness.config.yaml';
/** The first of these that exists is read. */
const CONFIG_NAMES = [DEFAULT_CONFIG, 'harness.config.yml'];

/** Other ways to name such a file: `wavetank.yaml`, `.harness-conf.yml`, `harness.config.json`. */
const OTHER_NAME =
  /^\.?(?:harness|wavetank)(?:[-_. ]?(?:conf|config|configuration|cfg)(?:\.(?:ya?ml|json|toml))*|\.(?:ya?ml|toml))(?:\.txt)?$/;
/** An editor's backup, and a variant for `--config`, are meant to be left alone. */
const DELIBERATE_COPY = /[~#]$|^harness\.config[-_.](?!ya?ml\.)\w+\.ya?ml$/;
const MAX_TYPOS = 2;

/**
 * The file that a command reads; false if there is none.
 *
 * @param config the value of `--config`; false for `--no-config`
 */
export function configFileOf(config?: string | false): string | false {
  return config ?? CONFIG_NAMES.find(isThere) ?? false;
}

/**
 * The file to which `--keep` adds: the one that later commands read, also after `--no-config`.
 * Throws a `UsageError` rather than begin a second configuration inside a project.
 */
export function configFileToAddTo(config?: string | false): string {
  const file = configFileOf(config || undefined);
  if (file !== false) return file;
  for (let folder = resolve(); folder !== dirname(folder); folder = dirname(folder)) {
    const above = CONFIG_NAMES.map((name) => join(dirname(folder), name)).find(isThere);
    if (above === undefined) continue;
    const flag = formatFlags({ config: relative('', above) });
    throw new UsageError(
      `--keep: the configuration is in a parent folder: add ${flag}, or create ${DEFAULT_CONFIG} here`,
    );
  }
  return DEFAULT_CONFIG;
}

/** A warning for each file that looks like the configuration file and is not read. */
export function unreadConfigWarnings(): string[] {
  const read = configFileOf();
  const names = ifPossible(() => readdirSync('.')) ?? [];
  // A file system that ignores case finds the file under another spelling.
  const listed = names.find((name) => name === read) ?? names.find((n) => n.toLowerCase() === read);
  return names
    .filter((name) => name !== listed && resemblesConfig(name.toLowerCase()))
    .map((name) => {
      const flag = formatFlags({ config: name });
      return read === false
        ? `${name} is ignored, and the default settings apply: rename it to ${DEFAULT_CONFIG}, or add ${flag}`
        : `${name} is ignored, because ${read} is read: remove one, or add ${flag}`;
    });
}

function resemblesConfig(name: string): boolean {
  if (DELIBERATE_COPY.test(name)) return false;
  const hasTypos = (known: string): boolean =>
    Math.abs(name.length - known.length) <= MAX_TYPOS && distance(name, known) <= MAX_TYPOS;
  // A script such as `harness.config.mjs` is not a misspelling of the extension.
  return OTHER_NAME.test(name) || (!/\.[cm]?[jt]s$/.test(name) && CONFIG_NAMES.some(hasTypos));
}
