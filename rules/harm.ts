/** What a violation means for the users of a database, the worst first. */
export const HARMS = [
  'lost data',
  'corrupt data',
  'wrong answer',
  'crash',
  'no progress',
  'leak',
  'broken rule',
] as const;

/** `crash` includes a panic. `broken rule`: an internal rule, without visible damage so far. */
export type Harm = (typeof HARMS)[number];

/** Such a violation is never offered for `expected-findings`. */
export function harmsData(harm: Harm | undefined): boolean {
  return harm === 'lost data' || harm === 'corrupt data';
}

const NOUNS: Readonly<Record<Harm, string>> = {
  'lost data': 'lost data',
  'corrupt data': 'corrupt data',
  'wrong answer': 'a wrong answer',
  crash: 'a crash or panic',
  'no progress': 'no progress',
  leak: 'a leak',
  'broken rule': 'a broken internal rule',
};

/**
 * `a leak`, `a leak (accepted)`, or `data was lost as expected`.
 *
 * @param label the label for which a comparison with a base has let it pass
 */
export function describeHarm(harm: Harm, isExpected = false, label?: string): string {
  if (!isExpected) return NOUNS[harm];
  if (label === 'inherited') return `${NOUNS[harm]} in both builds`;
  if (label !== undefined) return `${NOUNS[harm]} (${label})`;
  if (!harmsData(harm)) return `${NOUNS[harm]} (accepted)`;
  return `data was ${harm === 'lost data' ? 'lost' : 'corrupted'} as expected`;
}
