/** The results log and the summary of a soak, with the violations and counters of today. */
import { harmsOf } from '../../../reports/failures/rank.ts';
import type { Coverage } from '../../../reports/model/coverage.ts';
import type { FailureGroup, HarmSummary } from '../../../reports/model/failure-group.ts';
import type { ResultCounters } from '../../../reports/model/result-counters.ts';
import type { FailureAdvice } from '../../../reports/model/run-summary.ts';
import { harmsData } from '../../../rules/harm.ts';
import type { Violation } from '../../../rules/violation.ts';
import { withoutVerdict } from '../../signatures/violations.ts';
import { acceptableOf } from '../acceptable.ts';
import { countersIn, withRowCounts } from './counters.ts';
import { expectedViolationsIn, type StoredFailure, violationsIn } from './violations.ts';

interface StoredSeed extends StoredFailure, FailureAdvice {
  readonly expected?: readonly string[];
  readonly isCutShort?: true;
  readonly coverage?: Coverage;
  readonly violations?: readonly Violation[];
  readonly counters?: ResultCounters;
}

export function upgradedSeed<Seed extends StoredSeed>(stored: Seed): Seed {
  return unknownIfCutShort(withViolations(stored));
}

/** Before 0.9.0, a seed that an expected violation had cut short was valid. */
function unknownIfCutShort<Seed extends StoredSeed>(seed: Seed): Seed {
  if (seed.verdict !== 'valid' || !seed.isCutShort) return seed;
  const [check, cause] = ['run.complete', 'an expected violation kept the run from finishing'];
  const violations = [withoutVerdict(check, cause), ...(seed.violations ?? [])];
  return { ...seed, outcome: 'unknown', verdict: 'unknown', check, cause, violations };
}

function withViolations<Seed extends StoredSeed>(stored: Seed): Seed {
  if (stored.violations !== undefined || stored.counters !== undefined) return stored;
  const { headline, coverage, verdict, isCutShort } = stored;
  // The earliest releases stored no signature. Their headline, if they had one, names the rule.
  const isNamed = stored.signature === undefined && headline?.evidence !== undefined;
  const seed = isNamed ? { ...stored, signature: headline.violated } : stored;
  const violations = [...violationsIn(seed), ...expectedViolationsIn(seed.expected)];
  const undecided = Number(verdict !== 'valid' || isCutShort === true);
  return {
    ...seed,
    ...(violations.length > 0 && { violations }),
    ...acceptableOf(seed.unexpected, violations),
    ...(coverage && { counters: withRowCounts(countersIn(coverage), 1, undecided) }),
  };
}

interface StoredSummary {
  readonly failures: readonly FailureGroup[];
  readonly harms: readonly HarmSummary[];
  readonly expected?: Readonly<Record<string, number>>;
  readonly expectedViolations?: readonly Violation[];
  readonly tolerance?: { readonly exceeded: boolean };
  readonly counters?: ResultCounters;
  readonly coverage?: Pick<Coverage, 'downtime' | 'recovery'> & {
    readonly passedSeeds: number;
    readonly totals: Coverage;
    readonly ledger?: { readonly seeds: number; readonly outgrewQuota: number };
  };
}

/** Its figures are only those of the seeds that passed. */
export function upgradedSoakSummary<Summary extends StoredSummary>(stored: Summary): Summary {
  if (Object.hasOwn(stored, 'harms')) return stored;
  const { coverage, tolerance, expected = {} } = stored;
  const failures = stored.failures.map((group) => ({
    ...upgradedFailure(group),
    ...(group.outcome === 'unknown' && tolerance?.exceeded === false && { isTolerated: true }),
  }));
  const expectedViolations = expectedViolationsIn(Object.keys(expected));
  return {
    ...stored,
    failures,
    harms: harmsOf([...failures.map(({ violations }) => violations), expectedViolations]),
    ...(expectedViolations.length > 0 && { expectedViolations }),
    ...(coverage?.passedSeeds && { counters: countersOfSoak(coverage) }),
  };
}

function countersOfSoak(coverage: NonNullable<StoredSummary['coverage']>): ResultCounters {
  const { totals, passedSeeds, downtime, recovery, ledger } = coverage;
  const own = countersIn({
    ...totals,
    ...(downtime && { downtime }),
    ...(recovery && { recovery }),
  });
  const seeds = ledger && { ledgers: ledger.seeds, outgrown: ledger.outgrewQuota };
  const memory = own.memory && { memory: { ...own.memory, ...seeds } };
  return withRowCounts({ ...own, ...memory }, passedSeeds, 0);
}

/** Only the first violation is known to be of the first seed, unless there is no other seed. */
function upgradedFailure(group: FailureGroup): FailureGroup {
  const { seeds, count, runDir } = group;
  const [seed] = seeds;
  const violations = violationsIn(group).map((one, at) =>
    seed !== undefined && (at === 0 || count === 1) ? { ...one, seed, runDir } : one,
  );
  const harms = harmsOf([violations]);
  return {
    ...group,
    harms,
    violations,
    ...(!harmsData(harms[0]?.harm) && acceptableOf(group.unexpected, violations)),
  };
}
