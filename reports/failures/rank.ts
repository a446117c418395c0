/**
 * The one order, of failures and of the violations in each: the worst harm first. The headline of a
 * run, a soak or a night is the first violation of its first failure.
 */
import { groupBy } from '../../base/group-by.ts';
import { HARMS, type Harm } from '../../rules/harm.ts';
import { isSymptom } from '../../rules/mechanisms.ts';
import type { Violation, ViolationGroup } from '../../rules/violation.ts';
import type { FailureGroup, HarmSummary } from '../model/failure-group.ts';

const SEEDS_LISTED = 20;

type Ranked = Pick<Violation, 'rule' | 'harm' | 'isExpected'>;

/** Among equal harms, what a client saw comes first, because it needs no explanation. */
export function worstFirst(a: Ranked, b: Ranked): number {
  return worstHarmFirst(a, b) || Number(isSymptom(b.rule)) - Number(isSymptom(a.rule));
}

export function worstHarmFirst(a: Ranked, b: Ranked): number {
  return (
    rankOf(a.harm) - rankOf(b.harm) || Number(a.isExpected ?? false) - Number(b.isExpected ?? false)
  );
}

/** The first violation of a failure in that order. */
export function worstOf(failure: ViolationGroup): Violation {
  return failure.reduce((worst, one) => (worstFirst(one, worst) < 0 ? one : worst));
}

/** The reason for a missing verdict comes after every harm. */
function rankOf(harm: Harm | undefined): number {
  return harm === undefined ? HARMS.length : HARMS.indexOf(harm);
}

/**
 * Each harm once, the worst first, with its first violation. Expected ones are listed apart.
 *
 * @param failures the violations of each failure in their order, and then the expected ones
 * @param weightOf the number of seeds that a seed stands for
 */
export function harmsOf(
  failures: readonly (readonly Violation[])[],
  weightOf: (seed: string | undefined) => number = () => 1,
): HarmSummary[] {
  const harmful = failures
    .flatMap((violations) => violations.toSorted(worstFirst))
    .filter(({ harm }) => harm !== undefined)
    .sort(worstHarmFirst);
  const alike = groupBy(harmful, ({ harm, isExpected }) => `${harm} ${isExpected}`);
  return [...alike.values()].map((same) => {
    const [{ harm, rule, site, finding, cause, seed, runDir, isExpected, affected }] = same;
    const seeds = [...new Set(same.flatMap((one) => one.seed ?? []))];
    return {
      harm: harm as Harm,
      rule,
      ...(site !== undefined && { site }),
      ...(finding && { finding }),
      cause,
      ...(seed !== undefined && { seed }),
      ...(runDir && { runDir }),
      count: [...new Set(same.map((one) => one.seed))].reduce((sum, one) => sum + weightOf(one), 0),
      ...(seeds.length > 1 && { seeds: seeds.slice(0, SEEDS_LISTED) }),
      ...(affected && { affected }),
      rules: [...new Set(same.map((one) => one.rule))],
      ...(isExpected && { isExpected }),
    };
  });
}

/** The harms of several soaks together, each with the violation of the first soak that has it. */
export function addHarms(harms: readonly HarmSummary[]): HarmSummary[] {
  const sorted = harms.toSorted(worstHarmFirst);
  const alike = groupBy(sorted, ({ harm, isExpected }) => `${harm} ${isExpected}`);
  return [...alike.values()].map((same) => ({
    ...same[0],
    count: same.reduce((sum, { count }) => sum + count, 0),
    rules: [...new Set(same.flatMap(({ rules }) => rules))],
  }));
}

type RankedFailure = Pick<FailureGroup, 'harms' | 'count'> & {
  readonly knownSince?: unknown;
  readonly isTolerated?: boolean;
};

/** After the harm, a new failure comes before a known one, and then the more frequent. */
export function worstFailureFirst(a: RankedFailure, b: RankedFailure): number {
  return (
    Number(a.isTolerated ?? false) - Number(b.isTolerated ?? false) ||
    rankOf(a.harms[0]?.harm) - rankOf(b.harms[0]?.harm) ||
    Number(a.knownSince !== undefined) - Number(b.knownSince !== undefined) ||
    b.count - a.count
  );
}
