/** Keeps passwords on the command line out of every message, including those of the parser. */
import { hasPassword, passwordRefusal } from '../../runner/settings/secrets.ts';

const PASSWORD_FLAG = /^--?(?:password|passwd|pass|pwd)(?:=|$)/i;
/** Where the address of a database starts, in any argument. That of Redis may have a password. */
const ADDRESS = /(?:jdbc:|(?<![\w+])(?!rediss?:)[\w+]+:\/\/|kubernetes:|[^=]*@tcp\().*/is;

/** Throws a `UsageError` before anything can quote the arguments. */
export function assertNoPasswords(args: readonly string[]): void {
  for (const [at, arg] of args.entries()) {
    if (PASSWORD_FLAG.test(arg)) throw passwordRefusal('--password');
    // A list has several addresses.
    const addresses = ADDRESS.exec(arg)?.[0].split(/,(?=[\w+:]+:\/\/|[^,]*@tcp\()/) ?? [];
    if (!addresses.some(hasPassword)) continue;
    const isTarget = /^--?target=/.test(arg) || /^--?target$/.test(args[at - 1] ?? '');
    throw passwordRefusal(isTarget ? '--target' : 'the address');
  }
}

/** The parser's message about an unknown option, without what may be a password. */
export function withoutOptionValue(message: string, args: readonly string[]): string {
  const [, option = '', advice = ''] = /^unknown option '(.*)'(.*)$/s.exec(message) ?? [];
  if (option === '') return message;
  const isMysqlFlag = args.some((arg) => arg.startsWith('-p') && [arg, `-${arg}`].includes(option));
  if (isMysqlFlag) return `unknown option '-p…': for a password, set WAVETANK_PASSWORD`;
  return `unknown option '${option.replace(/=.*/s, '')}'${advice}`;
}
