/**
 * Outcomes of one seed, from best to worst. A failure of the database outranks an inconclusive
 * result. A trace mismatch is the worst, because without determinism no result is reproducible.
 */
export const OUTCOMES = [
  'valid',
  'unknown',
  'killed',
  'hung',
  'crashed',
  'no-progress',
  'invalid',
  'mismatch',
] as const;

export type SoakOutcome = (typeof OUTCOMES)[number];
