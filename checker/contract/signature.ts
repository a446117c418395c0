/**
 * The identity of a finding across cases, seeds, nights and targets. It names the cause: the frame
 * of a panic, or the operator and the trigger of a symptom without a stack.
 */
import { type ContractProblem, FINDING_KINDS } from './finding.ts';

export type Signed = Pick<ContractProblem, 'kind' | 'symptom' | 'suspects' | 'triggers'>;

export const MISSING_ROWS = 'missing rows';
export const DIFFERENT_ROWS = 'different rows';

/** The rows that an operator loses may reach the client as other values of an outer one. */
const ROW_SYMPTOMS: readonly string[] = [MISSING_ROWS, DIFFERENT_ROWS];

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
 * subset of its triggers, the most general first. An operator and a trigger identify the cause of a
 * wrong result, whichever symptom the statement above the operator has made of it.
 */
export function sufficientSignatures(problem: Signed): string[] {
  return subsetsOf(problem.triggers ?? []).flatMap((triggers) => {
    const isIdentified = triggers.length > 0 && ROW_SYMPTOMS.includes(problem.symptom);
    const symptoms = isIdentified ? ROW_SYMPTOMS : [problem.symptom];
    return symptoms.map((symptom) => signatureOf({ ...problem, symptom, triggers }));
  });
}

/** The smallest first. */
function subsetsOf(items: readonly string[]): string[][] {
  let subsets: string[][] = [[]];
  for (const item of items) subsets = [...subsets, ...subsets.map((subset) => [...subset, item])];
  return subsets.sort((a, b) => a.length - b.length);
}

/** Whether a problem is that of a signature. For one statement, no operators are compared. */
export function hasSymptomOf(
  problem: Signed & Pick<ContractProblem, 'former'>,
  signature: string,
): boolean {
  const { kind, symptom, former } = problem;
  const symptoms = ROW_SYMPTOMS.includes(symptom)
    ? ROW_SYMPTOMS
    : [symptom, former?.symptom ?? symptom];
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

/** The inverse of `signatureOf` for the name of a folder, if that has suspects. */
function problemOfName(name: string): Signed | undefined {
  const kind = FINDING_KINDS.find((one) => name.startsWith(`${folderNameOf(one)}-`));
  const rest = kind === undefined ? '' : name.slice(kind.length + 1);
  const [, symptom, where, when] = /^(.*?)-in-(.+?)(?:-with-(.+))?$/.exec(rest) ?? [];
  if (kind === undefined || symptom === undefined || where === undefined) return undefined;
  return {
    kind,
    symptom: symptom.replaceAll('-', ' '),
    suspects: where.split('-or-'),
    triggers: when?.split('-and-') ?? [],
  };
}

/**
 * Other names under which the finding of a folder's name may have been reported, for those who have
 * only names. `sufficient`: the more general ones. `possible`: with one of its several suspects.
 *
 * @param text the name, perhaps after a rule and a colon
 */
export function relatedNames(text: string): Record<'sufficient' | 'possible', string[]> {
  const [, rule = '', name = ''] = /^(.*: )?(.*)$/.exec(text) ?? [];
  const problem = problemOfName(name);
  if (problem === undefined) return { sufficient: [], possible: [] };
  const { suspects = [] } = problem;
  const namesIn = (operators: readonly string[]): string[] =>
    sufficientSignatures({ ...problem, suspects: operators }).map(
      (signature) => rule + folderNameOf(signature),
    );
  const all = namesIn(suspects);
  return {
    sufficient: all.slice(0, Math.max(0, all.indexOf(text))),
    possible: suspects.length > 1 ? suspects.flatMap((operator) => namesIn([operator])) : [],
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
