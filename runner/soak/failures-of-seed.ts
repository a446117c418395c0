import type { SeedResult } from './results-log.ts';
import { signatureOfText } from './soak-signature.ts';

/** A seed, as one of its independent failures describes it. */
export interface SeedFailure extends SeedResult {
  readonly signature: string;
  /** Present unless this failure decided the verdict of the run. */
  readonly isFurther?: true;
}

/** The deciding failure first; none if the seed is valid. */
export function failuresOfSeed(result: SeedResult): SeedFailure[] {
  if (result.outcome === 'valid') return [];
  const { further = [], headline: _headline, also: _also, ...run } = result;
  return [
    { ...result, signature: result.signature ?? signatureOfText(result.check, result.cause) },
    ...further.map((failure): SeedFailure => ({ ...run, ...failure, isFurther: true })),
  ];
}
