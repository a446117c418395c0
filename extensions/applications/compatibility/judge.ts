import type { LibrarySeedResult } from './seed-result.ts';

/** Checks that a library can fail through a defect of its own, without being unsupported. */
const LIBRARY_CHECKS = /^app\.(?:no-|answers|recovers)/;

export interface Judgement {
  /** Reasons why the library cannot be called supported. */
  readonly errors: readonly string[];
  /** Defects of the library that the faults revealed. */
  readonly findings: readonly string[];
}

/** Judges the same seeds of one library, run in a warm process and in fresh ones. */
export function judge(
  warm: readonly LibrarySeedResult[],
  fresh: readonly LibrarySeedResult[],
  knownBug?: string,
): Judgement {
  const errors: string[] = [];
  const findings: string[] = [];
  for (const { seed, hash, problems } of warm) {
    const other = fresh.find((result) => result.seed === seed)?.hash;
    if (other !== hash) errors.push(`seed ${seed}: hash ${hash} when warm, ${other} when fresh`);
    for (const { name, verdict, cause } of problems) {
      const isFinding = verdict === 'invalid' && (LIBRARY_CHECKS.test(name) || name === knownBug);
      (isFinding ? findings : errors).push(`seed ${seed}: ${name} is ${verdict}: ${cause}`);
    }
  }
  const hasKnownBug = warm.some(({ problems }) =>
    problems.some(({ name, verdict }) => name === knownBug && verdict === 'invalid'),
  );
  if (knownBug !== undefined && !hasKnownBug) {
    errors.push(`no seed found the known bug, which violates ${knownBug}`);
  }
  for (const [name, count] of totals(warm)) if (count === 0) errors.push(`no seed had ${name}`);
  if (new Set(warm.map(({ hash }) => hash)).size < warm.length) {
    errors.push('different seeds have the same hash');
  }
  return { errors, findings };
}

/** The counts of all seeds together. */
export function totals(results: readonly LibrarySeedResult[]): Map<string, number> {
  const sums = new Map<string, number>();
  for (const [name, count] of results.flatMap(({ counts }) => Object.entries(counts))) {
    sums.set(name, (sums.get(name) ?? 0) + count);
  }
  return sums;
}
