/** The names that tipocket's workflows, its users and Jepsen give to Wavetank's cases. */

const OTHER_NAMES: ReadonlyMap<string, string> = new Map([
  ['append', 'list-append'],
  ['scbank', 'bank'],
  ['scbank2', 'bank2'],
  ['sc_bank', 'bank'],
  ['sc_bank2', 'bank2'],
  ['long_fork', 'long-fork'],
  ['multi_bank', 'bank-multitable'],
]);

/** `case:ledger`, as in bug reports, and `/bin/ledger`, as in workflows. */
const TIPOCKET_NAME = /^(?:case:|(?:\.?\/)?bin\/)([\w-]+)$/;

/** The cases that tipocket also has, by their names here. */
export const TIPOCKET_CASES: readonly string[] = [
  'ledger',
  'bank',
  'bank2',
  'pbank',
  'long-fork',
  'list-append',
  'rw-register',
];

/** Whether a word can only be tipocket's name of a case, or begin one. */
export function isTipocketName(word: string): boolean {
  const isCase = TIPOCKET_NAME.test(word) && TIPOCKET_CASES.includes(caseNamed(word));
  return isCase || word === 'tipocket' || word === 'case:';
}

/** Wavetank's name of a case. A word that is no known spelling is unchanged. */
export function caseNamed(word: string): string {
  const inTipocket = TIPOCKET_NAME.exec(word)?.[1];
  // Wavetank's own `register` is that of Jepsen, another workload.
  if (inTipocket === 'register') return 'rw-register';
  return OTHER_NAMES.get(inTipocket ?? word) ?? inTipocket ?? word;
}

/** A command line whose case has Wavetank's name. */
export function withOwnCaseName(given: readonly string[]): string[] {
  const args = given.flatMap((arg, at) => {
    const mayBeValue = /^-[^=]*$/.test(given[at - 1] ?? '');
    if (mayBeValue && !arg.startsWith('case:')) return arg;
    const isPrefix = arg === 'tipocket' || arg === 'case:';
    return isPrefix && given[at + 1]?.startsWith('-') === false ? [] : caseNamed(arg);
  });
  return args.includes('pbank') ? withChosenWorkload(args) : args;
}

/** The program `pbank` of tipocket has several workloads, of which `-case` chooses one. */
function withChosenWorkload(args: string[]): string[] {
  const at = args.findIndex((arg) => /^--?case(?:=|$)/.test(arg));
  if (at < 0) return args;
  const inline = args[at]?.split('=')[1];
  const workload = inline ?? args[at + 1];
  const name = !workload || workload === 'bank' ? 'pbank' : caseNamed(workload);
  const rest = [...args.slice(0, at), ...args.slice(at + (inline === undefined ? 2 : 1))];
  return rest.map((arg) => (arg === 'pbank' ? name : arg));
}
