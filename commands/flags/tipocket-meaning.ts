/** Where the same words would test something else here, a command of tipocket keeps its meaning. */

import { formatFlags } from '../../base/format-command.ts';
import { NONE } from '../../runner/settings/options.ts';
import { isFlag } from './follow-flags.ts';
import { isTipocketName, TIPOCKET_CASES } from './tipocket-cases.ts';
import { isTipocketFlag, type Translated } from './tipocket-flags.ts';

/** With one of these, the user has chosen the faults, or the place that does. */
const FAULT_FLAGS = ['nemesis', 'nemesis-mode', 'exclude-nemesis', 'plan', 'scenario'];

/**
 * @param given the command line as the user typed it
 * @param translated the same, with Wavetank's names and flags
 */
export function withTipocketMeaning(given: readonly string[], translated: Translated): Translated {
  const [typed, args] = [beforeEnd(given), beforeEnd(translated.args)];
  const caseName = args.find((arg) => TIPOCKET_CASES.includes(arg));
  const isPasted = typed.some((arg) => isTipocketName(arg) || isTipocketFlag(arg));
  if (caseName === undefined || !isPasted) return translated;
  const has = (flag: string): boolean => args.some((arg) => isFlag(arg, flag));
  const flags: string[] = [];
  const notes = [...translated.notes];

  const accounts = accountsIn(typed);
  if (accounts !== undefined && caseName === 'ledger') {
    // tipocket's table starts with one row for each account.
    if (!has('rows')) flags.push(`--rows=${accounts}`);
  } else if (accounts !== undefined && !has('scale')) {
    // A bank gets all its accounts at any scale, but only a part of the quota.
    flags.push('--scale=1');
  }
  if (!FAULT_FLAGS.some(has)) {
    flags.push(`--nemesis=${NONE}`);
    const example = formatFlags({ nemesis: 'mix' });
    notes.push(`as in tipocket, there are no faults without -nemesis: for some, add ${example}`);
  }
  return { ...translated, args: [...args, ...flags, ...translated.args.slice(args.length)], notes };
}

function beforeEnd(args: readonly string[]): readonly string[] {
  return args.includes('--') ? args.slice(0, args.indexOf('--')) : args;
}

/** Go also takes two dashes, but they are Wavetank's unless the case has tipocket's name. */
function accountsIn(typed: readonly string[]): string | undefined {
  const at = typed.findLastIndex((arg) => isFlag(arg, 'accounts'));
  const isOwn = typed[at]?.startsWith('--') === true && !typed.some(isTipocketName);
  return at < 0 || isOwn ? undefined : (typed[at]?.split('=')[1] ?? typed[at + 1]);
}
