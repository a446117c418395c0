/** The results log and the summary of a soak store only the names of findings. */

import { FINDING_KINDS, type SignatureParts } from '../../checker/contract/finding.ts';
import { folderNameOf, sufficientSignatures } from '../../checker/contract/signature.ts';

/** The inverse of `signatureOf` for the name of a folder, if that has suspects. */
function problemOfName(name: string): SignatureParts | undefined {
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
 * Other names under which the finding of a folder's name may have been reported.
 * `sufficient`: the more general ones. `possible`: with one of its several suspects.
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
