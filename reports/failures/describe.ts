/** Harms and failures in words, for every output. */
import { counted } from '../../base/counted.ts';
import { harmsData } from '../../rules/harm.ts';
import { describeHarm } from '../../rules/harm-words.ts';
import type { Violation } from '../../rules/violation.ts';
import type { FailureGroup, HarmSummary } from '../model/failure-group.ts';

/**
 * The harms that open a result: the worst that fails it, and damage to data even if that was
 * expected. The worse comes first.
 */
export function leadingHarms(harms: readonly HarmSummary[]): HarmSummary[] {
  const failing = harms.find(({ isExpected }) => !isExpected);
  const [worst] = harms;
  const accepted = worst?.isExpected && harmsData(worst.harm) ? worst : undefined;
  return [accepted, failing].filter((one) => one !== undefined);
}

/**
 * `lost data in seed 7; 2 new failures, 1 known`. It follows the verdict, and is empty if there is
 * neither.
 */
export function describeLead(harms: readonly HarmSummary[], newAndKnown = ''): string {
  const worst = leadingHarms(harms).map((harm) => {
    const { seed, count } = harm;
    const others = count > 1 ? ` and ${counted(count - 1, 'other')}` : '';
    return describeHarm(harm) + (seed === undefined ? '' : ` in seed ${seed}${others}`);
  });
  return [...worst, ...(newAndKnown === '' ? [] : [newAndKnown])].join('; ');
}

/** More seeds than this are counted instead of named. */
const SEEDS_NAMED = 3;

/** `corrupt data in seeds 4, 9`, or `corrupt data in seed 4 and 3 others`. */
export function describeExtent(summary: HarmSummary): string {
  const what = describeHarm(summary);
  const { seed, seeds = seed === undefined ? [] : [seed], count: total } = summary;
  return seeds.length === 0 ? what : `${what} in ${describeSeeds(seeds, total)}`;
}

/** `seed 4`, `seeds 4, 9`, or `seed 4 and 3 others`. */
export function describeSeeds(seeds: readonly string[], total: number): string {
  if (total <= 1) return `seed ${seeds[0]}`;
  if (total <= SEEDS_NAMED && seeds.length === total) return `seeds ${seeds.join(', ')}`;
  return `seed ${seeds[0]} and ${counted(total - 1, 'other')}`;
}

/** `11 transfers are affected`. */
export function describeAffected({ total, unit }: NonNullable<Violation['affected']>): string {
  return `${counted(total, unit)} ${total === 1 ? 'is' : 'are'} affected`;
}

/** The sentence of a harm, unless its failure has the same; then its rules. */
export function evidenceOfHarm(
  { cause, rules }: HarmSummary,
  failure: Pick<FailureGroup, 'cause'>,
): string {
  return cause === failure.cause || cause === '' ? `it breaks ${rules.join(' and ')}` : cause;
}
