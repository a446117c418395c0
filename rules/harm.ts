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
