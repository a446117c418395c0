import { groupBy } from '../../base/group-by.ts';
import { isOfFinding } from '../../checker/violation-signature.ts';
import { defectsOf } from '../../reports/causes.ts';
import { mechanismOf } from '../../rules/mechanisms.ts';
import { relatedNames } from '../store/stored-signature.ts';
import { failuresOfSeed, type SeedFailure } from './failures-of-seed.ts';
import type { SeedResult } from './results-log.ts';
import { OUTCOMES } from './soak-outcome.ts';

export type SeedsOfFailure = readonly [SeedFailure, ...SeedFailure[]];

export type KnownSignatures = Pick<ReadonlySet<string>, 'has'>;

/**
 * Groups seeds by failure: the worst failure first, and within it the best example first.
 *
 * @param known a new signature does not join a known one of its mechanism, whose run would hide it
 */
export function groupFailures(
  results: readonly SeedResult[],
  known: KnownSignatures = new Set(),
): SeedsOfFailure[] {
  const failures = results.flatMap(failuresOfSeed);
  const defects = defectsOf(failures);
  const causeOf = (signature: string): string => {
    const { sufficient, possible } = relatedNames(signature);
    const related = [...possible, ...sufficient].find((other) => defects.has(other));
    return related === undefined ? (defects.get(signature) ?? signature) : causeOf(related);
  };
  const groups = groupBy(failures, ({ outcome, signature }) => {
    const cause = causeOf(signature);
    const mechanism = isOfFinding(cause) ? undefined : mechanismOf(cause.replace(/: .*/s, ''));
    const identity = mechanism === undefined ? cause : `${mechanism} ${known.has(cause)}`;
    return `${outcome === 'no-progress' ? 'invalid' : outcome} ${identity}`;
  });
  const rank = ({ outcome }: SeedFailure): number => OUTCOMES.indexOf(outcome);
  // The first seed is the one to investigate: its run was saved, and its page shows this failure.
  const bestFirst = (a: SeedFailure, b: SeedFailure): number =>
    rank(b) - rank(a) ||
    Number(a.runDir === '') - Number(b.runDir === '') ||
    Number(a.isFurther ?? false) - Number(b.isFurther ?? false) ||
    ambiguityOf(a) - ambiguityOf(b) ||
    a.simulatedSeconds - b.simulatedSeconds;
  return [...groups.values()]
    .map((group) => group.sort(bestFirst))
    .sort((a, b) => rank(b[0]) - rank(a[0]) || b.length - a.length);
}

/** Grows with the triggers and suspects in its signature. */
function ambiguityOf({ signature }: SeedFailure): number {
  const { sufficient, possible } = relatedNames(signature);
  return sufficient.length + possible.length;
}
