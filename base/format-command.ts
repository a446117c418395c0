/**
 * Builds the commands and flags that Wavetank prints. The compiler accepts only a flag that the
 * command has, with the kind of value that it takes. Sizes and durations are written exactly, and
 * each word is quoted so that a POSIX shell, cmd.exe and PowerShell read it alike.
 *
 *     formatCommand('replay', [folder])                     npx wavetank replay "my runs/1"
 *     formatCommand('soak', [], { for: { us: 60e6 } })      npx wavetank soak --for=1m
 *     formatFlags({ 'up-to': { bytes: 2 ** 23 } })          --up-to=8MB
 */

import type { CommandName, FlagDefinition } from './flag-definitions.ts';
import { formatByteSize } from './size.ts';
import { formatDuration } from './virtual-time.ts';

/** Printed as it is: text for the reader to replace, such as `<file>`, or a word already quoted. */
export interface Placeholder {
  readonly placeholder: string;
}

/** What a flag of each kind can be given. */
interface FlagValues {
  readonly switch: boolean;
  readonly text: string | number | Placeholder;
  readonly size: { readonly bytes: number } | string | Placeholder;
  readonly duration: { readonly us: number } | string | Placeholder;
}

type FlagValue = FlagValues[keyof FlagValues] | undefined;

/** Flags of a command, by their names without dashes. `undefined` and `false` are left out. */
export type Flags<Name extends CommandName = CommandName> = {
  readonly [Row in FlagDefinition as Name extends Row[2] ? Row[0] : never]?:
    | FlagValues[Row[1]]
    | undefined;
};

/** How the manual and saved files start the program. `pasteable` adapts it to the user's shell. */
export const PROGRAM_NAME = 'npx wavetank';

/** A word of a command, as `quoted` writes it. */
export const SHELL_WORD = /(?:'[^']*'|"[^"]*"|\\'|[^\s'"])+/g;

/** Two backslashes at the start of a value are exempt, since they begin a Windows network path. */
const CHANGED_IN_DOUBLE_QUOTES = /["$`!\n]|(?<!^|^--[\w-]+=)\\\\/;

/** The folder in these flags is a word of its own, which is replaced when the result has moved. */
const NAMING_A_RESULT = ['at', 'resume'];

/** A whole command line. The flags keep their order. */
export function formatCommand<Name extends CommandName>(
  name: Name,
  args: readonly (string | Placeholder)[] = [],
  flags: Flags<Name> = {},
): string {
  const words = args.map((arg) => (typeof arg === 'string' ? quoted(arg) : arg.placeholder));
  return [PROGRAM_NAME, name, ...words, ...wordsOf(flags)].join(' ');
}

/** Flags alone, for advice such as "add --up-to=8MB". */
export function formatFlags(flags: Flags): string {
  return wordsOf(flags).join(' ');
}

/**
 * Quotes a word if it needs it. Double quotes are the only ones that cmd.exe knows, so single quotes
 * are left for a word that another shell would change between double quotes.
 */
export function quoted(word: string): string {
  if (/^[\w@%+=:,./-]+$/.test(word)) return word;
  if (CHANGED_IN_DOUBLE_QUOTES.test(word)) return `'${word.replaceAll("'", "'\\''")}'`;
  // A backslash at the end would escape the closing quote, also on Windows.
  return `"${word.replace(/\\$/, '\\\\')}"`;
}

/** The word that `quoted` was given. */
export function unquoted(word: string): string {
  return word.replace(/\\\\"$/, '\\"').replace(/'([^']*)'|"([^"]*)"|\\(')/g, '$1$2$3');
}

function wordsOf(flags: object): string[] {
  return Object.entries(flags).flatMap(([name, value]) => wordOf(name, value) ?? []);
}

function wordOf(name: string, value: FlagValue): string | undefined {
  if (value === undefined || value === false) return undefined;
  if (value === true) return `--${name}`;
  if (typeof value === 'string' && NAMING_A_RESULT.includes(name))
    return `--${name} ${quoted(value)}`;
  if (typeof value !== 'object') return quoted(`--${name}=${value}`);
  if ('placeholder' in value) return `--${name}=${value.placeholder}`;
  return `--${name}=${'bytes' in value ? formatByteSize(value.bytes) : formatDuration(value.us)}`;
}
