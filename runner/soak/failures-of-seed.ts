import { folderNameOf, namesFinding } from '../../checker/contract/signature.ts';
import { isOfFinding, signatureOfText } from '../../checker/violation-signature.ts';
import type { SeedResult } from './results-log.ts';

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
  const failures: SeedFailure[] = [
    { ...result, signature: result.signature ?? signatureOfText(result.check, result.cause) },
    ...further.map((failure): SeedFailure => ({ ...run, ...failure, isFurther: true })),
  ];
  // The lines that accept one failure must not accept another of the same run.
  const ownerOf = (entry: string): SeedFailure | undefined =>
    failures.find(
      ({ signature }) => signature.endsWith(`: ${folderNameOf(entry)}`) && isOfFinding(signature),
    ) ??
    failures.find(({ signature }) => isOfFinding(signature) === namesFinding(entry)) ??
    failures[0];
  return failures.map((failure) => ({
    ...failure,
    unexpected: (result.unexpected ?? []).filter((entry) => ownerOf(entry) === failure),
  }));
}
