/**
 * The identity of a finding across cases, seeds, nights and targets. It names the cause: the frame
 * of a panic, or the operator and the trigger of a symptom without a stack.
 */

import type { SignatureParts } from '../../rules/identity.ts';

export const MISSING_ROWS = 'missing rows';
export const DIFFERENT_ROWS = 'different rows';

export const GOROUTINES = 'goroutines';

export const CLOSED_BY_KILL = 'killing the query closed its connection';

/** The rows that an operator loses may reach the client as other values of an outer one. */
const ROW_SYMPTOMS: readonly string[] = [MISSING_ROWS, DIFFERENT_ROWS];

/** `hang: sortexec.SortExec.Close`, `wrong result: missing rows in HashAgg with variance`. */
export function signatureOf({
  kind,
  symptom,
  suspects = [],
  triggers = [],
}: SignatureParts): string {
  const where = suspects.length > 0 ? ` in ${suspects.join(' or ')}` : '';
  return withTriggers(`${kind}: ${symptom}${where}`, triggers);
}

/**
 * The signatures of the defects that suffice to explain a violation: those of its suspects with any
 * subset of its triggers, the most general first. An operator and a trigger identify the cause of a
 * wrong result, whichever symptom the statement above the operator has made of it.
 */
export function sufficientParts(violation: SignatureParts): SignatureParts[] {
  const { kind, suspects = [] } = violation;
  return subsetsOf(violation.triggers ?? []).flatMap((triggers) => {
    const isIdentified = triggers.length > 0 && ROW_SYMPTOMS.includes(violation.symptom);
    const symptoms = isIdentified ? ROW_SYMPTOMS : [violation.symptom];
    return symptoms.map((symptom) => ({ kind, symptom, suspects, triggers }));
  });
}

export function sufficientSignatures(violation: SignatureParts): string[] {
  return sufficientParts(violation).map(signatureOf);
}

/** A signature without triggers, and with each subset of these. */
export function withAnyTriggers(signature: string, triggers: readonly string[]): string[] {
  return subsetsOf(triggers).map((subset) => withTriggers(signature, subset));
}

function withTriggers(signature: string, triggers: readonly string[]): string {
  return triggers.length > 0 ? `${signature} with ${triggers.join(' and ')}` : signature;
}

/** The smallest first. */
function subsetsOf(items: readonly string[]): string[][] {
  let subsets: string[][] = [[]];
  for (const item of items) subsets = [...subsets, ...subsets.map((subset) => [...subset, item])];
  return subsets.sort((a, b) => a.length - b.length);
}

/** Whether a violation is that of a signature. For one statement, no operators are compared. */
export function hasSymptomOf(violation: SignatureParts, parts: SignatureParts): boolean {
  const isOfRows = [violation, parts].every(({ symptom }) => ROW_SYMPTOMS.includes(symptom));
  return violation.kind === parts.kind && (isOfRows || violation.symptom === parts.symptom);
}

const NAME_CHARACTERS = 100;

export function folderNameOf(signature: string): string {
  const words = signature.toLowerCase().match(/[a-z\d]+/g) ?? [];
  return words.join('-').slice(0, NAME_CHARACTERS);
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
