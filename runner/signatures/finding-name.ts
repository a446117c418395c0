import { folderNameOf } from '../../checker/contract/signature.ts';
import { FINDING_KINDS, type SignatureParts } from '../../rules/identity.ts';

/**
 * Parses the signature of a finding, or the name of its folder. Returns undefined for any other
 * text. Parsing is lossy, because the parts lose their capitals and punctuation, but the folder
 * name round-trips: the parsed parts give the same folder name as the original parts.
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
