/**
 * The identity of a finding across cases, seeds, nights and targets. It names the cause: the frame
 * of a panic, or the operator and the trigger of a symptom without a stack.
 */
import { type ContractProblem, FINDING_KINDS } from './finding.ts';

export type Signed = Pick<ContractProblem, 'kind' | 'symptom' | 'suspects' | 'triggers'>;

export const MISSING_ROWS = 'missing rows';
export const DIFFERENT_ROWS = 'different rows';

/** What may follow the symptom. */
const QUALIFIER = /^(?:$| in | with )/;

/** `hang: sortexec.SortExec.Close`, `wrong result: missing rows in HashAgg with variance`. */
export function signatureOf({ kind, symptom, suspects = [], triggers = [] }: Signed): string {
  const where = suspects.length > 0 ? ` in ${suspects.join(' or ')}` : '';
  const when = triggers.length > 0 ? ` with ${triggers.join(' and ')}` : '';
  return `${kind}: ${symptom}${where}${when}`;
}

/**
 * The signatures of the defects that suffice to explain a problem: those of its suspects with any
 * subset of its triggers. The most general comes first, and its own last.
 */
export function sufficientSignatures(problem: Signed): string[] {
  const subsets = subsetsOf(problem.triggers ?? []);
  return subsets.map((triggers) => signatureOf({ ...problem, triggers }));
}

/** The smallest first. */
function subsetsOf(items: readonly string[]): string[][] {
  let subsets: string[][] = [[]];
  for (const item of items) subsets = [...subsets, ...subsets.map((subset) => [...subset, item])];
  return subsets.sort((a, b) => a.length - b.length);
}

/**
 * Whether a problem is that of a signature. For one statement, the operators need not be compared.
 * The rows that an operator loses may reach the client as other values of an outer one.
 */
export function hasSymptomOf(
  problem: Signed & Pick<ContractProblem, 'former'>,
  signature: string,
): boolean {
  const { kind, symptom, former } = problem;
  const rows = [MISSING_ROWS, DIFFERENT_ROWS];
  const symptoms = rows.includes(symptom) ? rows : [symptom, former?.symptom ?? symptom];
  return symptoms
    .map((one) => signatureOf({ kind, symptom: one }))
    .some((start) => signature.startsWith(start) && QUALIFIER.test(signature.slice(start.length)));
}

const NAME_CHARACTERS = 100;

export function folderNameOf(signature: string): string {
  const words = signature.toLowerCase().match(/[a-z\d]+/g) ?? [];
  return words.join('-').slice(0, NAME_CHARACTERS);
}

/** Whether a text is a signature, or the name of a finding's folder. */
export function namesFinding(text: string): boolean {
  return FINDING_KINDS.some((kind) => folderNameOf(text).startsWith(`${folderNameOf(kind)}-`));
}

/**
 * Other names under which the finding of a folder's name may have been reported, for those who have
 * only names. `sufficient`: with fewer triggers. `possible`: with one of its several suspects.
 */
export function relatedNames(name: string): Record<'sufficient' | 'possible', string[]> {
  const [, start, where = '', when] = /^(.*?-in-)(.+?)(?:-with-(.+))?$/.exec(name) ?? [];
  if (start === undefined) return { sufficient: [], possible: [] };
  const namesIn = (suspects: string): string[] =>
    subsetsOf(when?.split('-and-') ?? []).map((triggers) =>
      [start + suspects, ...(triggers.length > 0 ? [triggers.join('-and-')] : [])].join('-with-'),
    );
  const suspects = where.split('-or-');
  return {
    sufficient: namesIn(where).slice(0, -1),
    possible: suspects.length > 1 ? suspects.flatMap(namesIn) : [],
  };
}

const TEXT_CHARACTERS = 70;

/** An error as a symptom: its first sentence, without values or the commas that separate flags. */
export function symptomOfText(text: string): string {
  const [sentence = ''] = text.split(/\n|\. |\[conn/);
  return sentence
    .replaceAll(/'[^']*'|"[^"]*"|\S*\/\S+/g, '…')
    .replaceAll(/(?<!^\d*)(?:0x[\da-f]+|\d+)/g, 'N')
    .replaceAll(',', '')
    .slice(0, TEXT_CHARACTERS)
    .trim();
}
