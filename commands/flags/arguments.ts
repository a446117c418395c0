import { assertNoPasswords } from './passwords.ts';
import {
  type Translated,
  translateTipocketValues,
  withoutTipocketFlags,
} from './tipocket-flags.ts';

/** Commands that accept a tipocket command line. */
const TIPOCKET_COMMANDS = ['run', 'plan', 'soak'];

/** Normalizes the arguments for the parser: Go-style flags, tipocket's flags, and `help run`. */
export function readArguments(given: readonly string[]): Translated {
  const [command = '', ...rest] = given;
  // `serve` has a password of its own to set.
  if (command !== 'serve') assertNoPasswords(given);
  if (command === 'help' && rest.length > 0) return readArguments([...rest, '--help']);
  if (!TIPOCKET_COMMANDS.includes(command)) return { args: withDoubleDashes(given), ignored: [] };
  const values = translateTipocketValues(given);
  const { args, ignored } = withoutTipocketFlags(withDoubleDashes(values.args));
  return { args, ignored: [...values.ignored, ...ignored] };
}

/** A long flag with one dash, as Go programs take them: `-run-time=6h`. */
const SINGLE_DASH = /^-([A-Za-z][\w.-]+)(=.*)?$/s;

/**
 * Adds the second dash to Go-style flags, so that a tipocket command line can be pasted. One-letter
 * flags, negative numbers and everything after `--` are unchanged.
 */
export function withDoubleDashes(args: readonly string[]): string[] {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  return args.map((arg, i) => (i < end && SINGLE_DASH.test(arg) ? `-${arg}` : arg));
}
