/** A harm as a result names it. */

import { isRuleId, RULES } from './catalogue/index.ts';
import { type Harm, harmsData } from './harm.ts';
import type { FindingKind } from './identity.ts';
import type { RuleDeclaration } from './rule.ts';

/** A violation, or a summary of several that did the same harm. */
export interface Harmful {
  readonly harm: Harm;
  readonly rule: string;
  readonly site?: string | undefined;
  readonly finding?: { readonly kind: FindingKind } | undefined;
  /** Of a summary: the rules of all its violations. */
  readonly rules?: readonly string[];
  readonly isExpected?: boolean | undefined;
}

const NOUNS: Readonly<Record<Harm, string>> = {
  'lost data': 'lost data',
  'corrupt data': 'corrupt data',
  'wrong answer': 'a wrong answer',
  crash: 'a crash',
  'no progress': 'no progress',
  leak: 'a leak',
  'broken rule': 'a broken internal rule',
};

/** The findings that can do less harm than their rule declares. */
const NOUN_OF_KIND: Readonly<Partial<Record<FindingKind, string>>> = {
  'data race': 'a data race',
  'wrong error': 'a wrong error',
};

/**
 * `leaked memory`, `a panic (accepted)`, or `data was lost as expected`.
 *
 * @param label the label for which a comparison with a base has let it pass
 */
export function describeHarm(harmful: Harmful, label?: string): string {
  const { harm, isExpected } = harmful;
  const noun = nounOf(harmful);
  if (!isExpected) return noun;
  if (label === 'inherited') return `${noun} in both builds`;
  if (label !== undefined) return `${noun} (${label})`;
  if (!harmsData(harm)) return `${noun} (accepted)`;
  return `data was ${harm === 'lost data' ? 'lost' : 'corrupted'} as expected`;
}

/** The evidence of a violation may show another harm than the one that its rule names. */
function nounOf({ harm, rule: first, site = '', finding, rules = [first] }: Harmful): string {
  const nouns = rules.map((rule) => {
    const declared: RuleDeclaration | undefined = isRuleId(rule) ? RULES[rule] : undefined;
    const ofKind =
      rule === first && harm === 'broken rule' && finding && NOUN_OF_KIND[finding.kind];
    if (declared?.harm !== harm) return ofKind || NOUNS[harm];
    const { harmName = NOUNS[harm], harmNameOfSite = {} } = declared;
    const ofSite = rule === first && Object.hasOwn(harmNameOfSite, site) && harmNameOfSite[site];
    return ofSite || harmName;
  });
  // A general noun beside an exact one would say the same twice.
  const exact = new Set(nouns.filter((noun) => noun !== NOUNS[harm]));
  return exact.size === 0 ? NOUNS[harm] : [...exact].join(' and ');
}
