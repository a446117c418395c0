import { folderNameOf } from '../../checker/contract/signature.ts';
import { FINDING_KINDS, type SignatureParts } from '../../rules/identity.ts';

/**
 * The parts of a finding, from its signature or the name of its folder; undefined for another text.
 * They have lost their capitals and punctuation, and give the same name again.
 */
export function findingIn(text: string): SignatureParts | undefined {
  const name = folderNameOf(text);
  const kind = FINDING_KINDS.find((one) => name.startsWith(`${folderNameOf(one)}-`));
  if (kind === undefined) return undefined;
  const rest = name.slice(kind.length + 1);
  const [, symptom = rest, where, when] = /^(.*?)-in-(.+?)(?:-with-(.+))?$/.exec(rest) ?? [];
  return {
    kind,
    symptom: symptom.replaceAll('-', ' '),
    ...(where && { suspects: where.split('-or-') }),
    ...(when && { triggers: when.split('-and-') }),
  };
}
