/** The identity of a finding across cases, seeds, nights and targets. */
import type { ContractProblem } from './finding.ts';

type Signed = Pick<ContractProblem, 'kind' | 'symptom' | 'suspects'>;

/** `hang: sortexec.SortExec.Close`, `leak: temporary files in HashAgg or Sort`. */
export function signatureOf({ kind, symptom, suspects = [] }: Signed): string {
  return `${kind}: ${symptom}${suspects.length > 0 ? ` in ${suspects.join(' or ')}` : ''}`;
}

/** The signatures that a problem may belong to: that of each single suspect, then its own. */
export function possibleSignatures(problem: Signed): string[] {
  const single = (problem.suspects ?? []).map((one) =>
    signatureOf({ ...problem, suspects: [one] }),
  );
  return [...new Set([...single, signatureOf(problem)])];
}

/**
 * Whether a problem is that of a signature. For one statement, the operators need not be compared.
 */
export function hasSymptomOf({ kind, symptom }: Signed, signature: string): boolean {
  const start = signatureOf({ kind, symptom });
  return signature === start || signature.startsWith(`${start} in `);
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
