/** The one order of violations and of failures: the worst harm first. */
import { groupBy } from '../../base/group-by.ts';
import { HARMS, type Harm } from '../../rules/harm.ts';
import { isSymptom } from '../../rules/mechanisms.ts';
import type { Violation } from '../../rules/violation.ts';
import type { FailureGroup, HarmSummary } from '../model/failure-group.ts';

type Ranked = Pick<Violation, 'rule' | 'harm' | 'isExpected'>;

/** Among equal harms, what a client saw comes first, because it needs no explanation. */
export function worstFirst(a: Ranked, b: Ranked): number {
  return (
    rankOf(a.harm) - rankOf(b.harm) ||
    Number(a.isExpected ?? false) - Number(b.isExpected ?? false) ||
    Number(isSymptom(b.rule)) - Number(isSymptom(a.rule))
  );
}

/** The reason for a missing verdict comes after every harm. */
function rankOf(harm: Harm | undefined): number {
  return harm === undefined ? HARMS.length : HARMS.indexOf(harm);
}

/**
 * Each harm once, the worst first, with its worst violation. Expected ones are listed apart.
 *
 * @param violations those of the seeds that make the better examples first
 */
export function harmsOf(violations: readonly Violation[]): HarmSummary[] {
  const harmful = violations.filter(({ harm }) => harm !== undefined).sort(worstFirst);
  const alike = groupBy(harmful, ({ harm, isExpected }) => `${harm} ${isExpected}`);
  return [...alike.values()].map((same) => {
    const [{ harm, rule, cause, seed, runDir, isExpected }] = same;
    return {
      harm: harm as Harm,
      rule,
      cause,
      ...(seed !== undefined && { seed }),
      ...(runDir && { runDir }),
      count: new Set(same.map((one) => one.seed)).size,
      rules: [...new Set(same.map((one) => one.rule))],
      ...(isExpected && { isExpected }),
    };
  });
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
