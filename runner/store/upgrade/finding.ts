import type { ContractFinding } from '../../../checker/contract/finding.ts';
import type { FindingKind, SignatureParts } from '../../../rules/identity.ts';

/** Up to 0.5.0, a finding had its signature only as text. */
export function findingToFormat2(finding: Omit<ContractFinding, 'parts'>): ContractFinding {
  return { parts: partsOf(finding.signature), ...finding };
}

/** The symptom of a panic or an error is any text, so only the names of operators end it. */
export function partsOf(signature: string): SignatureParts {
  const [, kind, rest = ''] = /^(.*?): (.*)$/s.exec(signature) ?? [];
  const [located = '', when] = kind === 'wrong result' ? rest.split(' with ') : [rest];
  const [, symptom = '', where = ''] = /^(.*) in (.*)$/s.exec(located) ?? [];
  const suspects = where.split(' or ');
  const areOperators = suspects.every((name) => /^[A-Z]\w+$/.test(name));
  return {
    kind: kind as FindingKind,
    ...(areOperators ? { symptom, suspects } : { symptom: located }),
    ...(when && { triggers: when.split(' and ') }),
  };
}
