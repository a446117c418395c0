/**
 * Checkers decide whether a run satisfied its contract.
 *
 * A checker observes the operations of a run one at a time, live or from disk, and stores them in
 * typed columns (tens of bytes per operation). At the end it runs its checks (`check.ts`). Each
 * returns one of three verdicts, and the worst one is the verdict of the run:
 *
 *     valid     no violation was found among the cases that the check examined
 *     unknown   evidence that the run should have produced is missing, or the check itself failed
 *     invalid   the rule was violated: the result says where, when, and in which operations
 *
 * A valid check that examined no case is *not exercised*. It does not fail the run, but every
 * output shows it apart from the checks that passed.
 */

import { ranksLast } from '../rules/catalogue/index.ts';
import type { RuleCounts } from '../rules/collector.ts';
import type { Harm } from '../rules/harm.ts';
import { type VerdictKind, worst } from '../rules/verdict.ts';
import type { ObservedViolation } from '../rules/violation.ts';
import type { Op } from './history.ts';
import type { HistoryCut } from './invocations.ts';

export type { VerdictKind };

/** Result of one check. An invalid one has the fields of its earliest violation. */
export interface CheckResult extends Partial<ObservedViolation> {
  /** Name of the check, e.g. `ledger.causality-contiguous`. */
  readonly name: string;
  readonly verdict: VerdictKind;
  /** One sentence: the violation, or why the check could not decide. Empty when valid. */
  readonly cause: string;
  /** Number of cases that the check examined. A valid check with none was not exercised. */
  readonly examined: number;
  /** Singular noun for one such case: `transfer`, `quota breach`. */
  readonly unit: string;
  /** Remark on a valid check: which cases it left out, or why it examined none. */
  readonly note?: string;
  /** Indices of a few operations that show the violation. */
  readonly ops: readonly number[];
  /** Number of cases that it left out, for the reason that its rule states; absent if none. */
  readonly skipped?: number;
  /** The counts of its sub-rules or invariants, if it has any. */
  readonly rules?: readonly RuleCounts[];
  /** Of generated SQL: the operators and edge cases that met, as in `UNION: NULL on the left`. */
  readonly combinations?: readonly string[];
  /** Of generated SQL: the script of a known defect that the run met, which is no violation. */
  readonly knownDefectScript?: readonly string[];
  /** The first violation of each of its other sub-rules and variants; absent if there is none. */
  readonly alsoViolated?: readonly RenderedViolation[];
  /** Why an invalid check would be unknown without its violations. */
  readonly undecided?: string;
  /** Present if it could not decide because of an expected violation. It is then unknown. */
  readonly isCutShort?: true;
  /** Its violations that the configuration expects, which do not count for its verdict. */
  readonly expected?: readonly ExpectedViolation[];
}

/** A violation as the result of a check stores it, with the details that were recorded. */
export type RenderedViolation = Partial<ObservedViolation> &
  Pick<ObservedViolation, 'rule'> & { readonly cause: string };

/** A violation that `expected-findings` accepts. */
export interface ExpectedViolation {
  /** Its signature, as in that list. */
  readonly signature: string;
  /** The violation in one sentence. */
  readonly cause: string;
  /** What it means for users; absent for a finding, whose signature says that. */
  readonly harm?: Harm;
}

/** The violations of a check, starting with the one that leads. */
export function violationsOf(check: Omit<CheckResult, 'examined' | 'unit'>): RenderedViolation[] {
  const { verdict, rule, cause, ops, atUs, message, evidence, variant, site, harm, chain } = check;
  if (verdict !== 'invalid' || rule === undefined) return [];
  const details = {
    ...(atUs !== undefined && { atUs }),
    ...(message && { message }),
    ...(evidence && { evidence }),
    ...(variant && { variant }),
    ...(site && { site }),
    ...(harm && { harm }),
    ...(chain && { chain }),
    ...(check.affected && { affected: check.affected }),
  };
  return [{ rule, cause, ops, ...details }, ...(check.alsoViolated ?? [])];
}

/** Checks a history one operation at a time, live or from disk. */
export interface HistoryChecker {
  /** Whether an operation that a partial history lacks could explain a violation in it. */
  readonly needsWholeHistory?: boolean;
  /** Takes the next operation; keeps the data it needs. */
  observe(op: Op): void;
  /**
   * The results for an unfinished history, if that is cheap. A violation among them is final; the
   * other results are provisional. Absent if an operation in flight could explain a violation.
   */
  soFar?(): readonly CheckResult[];
  /**
   * Checks the observed operations. May be called once. `GuardedChecker` takes its exceptions.
   *
   * @param cut present if the run did not reach its end
   */
  conclude(cut?: HistoryCut): readonly CheckResult[];
}

/** The verdict of a whole run, and the sentence that explains it. */
export interface Verdict {
  readonly verdict: VerdictKind;
  readonly cause: string;
  readonly check: string;
}

type Ranked = Pick<CheckResult, 'name' | 'verdict' | 'cause' | 'atUs' | 'evidence'>;

/**
 * Combines results into one verdict. Its cause is where the evidence begins: the earliest
 * violation, then a cause before a symptom, and then the first in the list. This does not rank
 * failures, so a run passes only the checks of its worst one (`runner/phases/worst-failure.ts`).
 * An empty list is `unknown`: a run that checked nothing proves nothing.
 */
export function compose(results: readonly Ranked[]): Verdict {
  if (results.length === 0) return { verdict: 'unknown', cause: 'nothing was checked', check: '' };
  const deciding = results.reduce((first, next) => (beginsEvidence(next, first) ? next : first));
  if (deciding.verdict === 'valid') return { verdict: 'valid', cause: '', check: '' };
  return { verdict: deciding.verdict, cause: deciding.cause, check: deciding.name };
}

/** The result that decides the verdict; undefined if that is valid. */
export function decidingCheck<Result extends Ranked>(
  results: readonly Result[],
): Result | undefined {
  const { check } = compose(results);
  return results.find(({ name }) => name === check);
}

/** Stored versions can name the writer at fault, which the statements alone cannot. */
function storedKeysOf({ evidence }: Ranked): number {
  return evidence?.servers?.keys.length ?? -1;
}

function beginsEvidence(a: Ranked, b: Ranked): boolean {
  if (a.verdict !== b.verdict) return worst(a.verdict, b.verdict) === a.verdict;
  // Real servers have no replay, so only the evidence that was collected can show the cause.
  if (a.evidence?.servers || b.evidence?.servers) return storedKeysOf(a) > storedKeysOf(b);
  if (ranksLast(a.name) !== ranksLast(b.name)) return ranksLast(b.name);
  if (a.atUs === b.atUs) return a.evidence?.kind === 'cause' && b.evidence?.kind === 'symptom';
  return (a.atUs ?? Number.POSITIVE_INFINITY) < (b.atUs ?? Number.POSITIVE_INFINITY);
}
