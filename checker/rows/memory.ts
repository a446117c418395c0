import { count, counted } from '../../base/counted.ts';
import { span } from '../../base/virtual-time.ts';
import { type Figure, samplesIn } from '../figures.ts';
import {
  type BreachCounts,
  countBreaches,
  describeEndings,
  describeOutcomes,
  provokedBreaches,
} from '../quota/breach-counts.ts';
import { type ResultRow, type RowVerdicts, type RunCheck, verdictRow } from './run-check.ts';

export type MemoryCounters = {
  /** Statements that exceeded a memory limit, by outcome. */
  readonly breaches: BreachCounts;
  /** Of those, the ledger's verifications that grew into their quota. The rest were provoked. */
  readonly verification?: BreachCounts;
  /** Ledger runs that counted those. */
  readonly ledgers?: number;
  /** Of those runs, the ones in which a verification did. */
  readonly outgrown?: number;
  /** When the first such verification of a run began; µs. */
  readonly outgrownAtUs?: number;
};

/** The row of the quota contract. */
export const MEMORY: RunCheck<MemoryCounters> = {
  name: 'memory',
  start: () => ({
    count({ breaches, effectiveFaults, ledger }) {
      const own = breaches.filter(({ isOfVerification }) => isOfVerification);
      const [first] = own;
      return {
        breaches: countBreaches(breaches, effectiveFaults),
        ...(ledger && {
          verification: countBreaches(own, effectiveFaults),
          ledgers: 1,
          outgrown: first ? 1 : 0,
        }),
        ...(first && { outgrownAtUs: first.fromUs }),
      };
    },
  }),
  describe(counters, verdicts) {
    const { breaches } = counters;
    const all = breaches.total === 0 ? 'no quota breach' : counted(breaches.total, 'quota breach');
    const panics = `${count(breaches.panicked)} ${verdicts.expectedPanics}`;
    const outcome = breaches.panicked === 0 ? `no session panic in ${all}` : `${all}; ${panics}`;
    // Without a breach there is no success to claim, and an expected panic is still a panic.
    if (breaches.total === 0) return { row: withoutTick(verdictRow(verdicts, all, all)) };
    const stated = verdictRow(verdicts, outcome, all);
    const row = breaches.panicked === 0 ? stated : withoutTick(stated);
    const lines = [...row.lines, ...describeGrowth(counters)];
    return { row: { ...row, lines, details: detailsOf(counters, verdicts) } };
  },
  situations: ({ breaches, verification }) => ({
    'quota-breach': breaches.total,
    spill: breaches.spilled + (breaches.cancelledAfterSpill ?? 0),
    cancel: breaches.cancelled,
    // A run without a panic has missed nothing, unless it requires one.
    panic: breaches.panicked || undefined,
    'verification-breach': verification?.total,
  }),
  figures: ({ breaches }) => [
    shareOf(breaches, 'spilled', 'spilled'),
    { ...shareOf(breaches, 'cancelled', 'were cancelled'), worse: 'higher' },
    { ...shareOf(breaches, 'panicked', 'panicked'), worse: 'higher' },
  ],
};

function shareOf(
  breaches: BreachCounts,
  outcome: 'spilled' | 'cancelled' | 'panicked',
  words: string,
): Figure {
  const samples = samplesIn({ 0: breaches.total - breaches[outcome], 1: breaches[outcome] });
  const name = `quota breaches that ${words}`;
  return { name, unit: 'share', statistic: 'mean', dependsOn: ['length', 'probe'], samples };
}

function withoutTick(row: Pick<ResultRow, 'verdict' | 'lines'>): typeof row {
  return row.verdict === 'valid' ? { lines: row.lines } : row;
}

function describeGrowth(counters: MemoryCounters): string[] {
  const { verification, ledgers = 1, outgrown = 0, outgrownAtUs } = counters;
  if (!verification?.total) return [];
  const when = outgrownAtUs === undefined ? '' : ` after ${span(outgrownAtUs)}`;
  const where = ledgers > 1 ? ` in ${count(outgrown)} of ${counted(ledgers, 'ledger seed')}` : when;
  return [`the verification outgrew its quota${where}:`, `it ${describeEndings(verification)}`];
}

function detailsOf({ breaches, verification }: MemoryCounters, verdicts: RowVerdicts): string[] {
  const isViolated = verdicts.violation !== undefined && !verdicts.violation.isExpected;
  const outcomes = (some: BreachCounts): string =>
    describeOutcomes(some, isViolated ? undefined : verdicts.expectedPanics);
  const during = `${count(breaches.duringFaults)} of the breaches overlapped a fault`;
  if (verification === undefined) return [outcomes(breaches), during];
  const provoked = provokedBreaches(breaches, verification);
  const parts = [
    [verification, 'by the verification'],
    [provoked, 'by queries that are meant to exceed their quota'],
  ] as const;
  return [
    ...parts
      .filter(([{ total }]) => total > 0)
      .map(([some, origin]) => `${count(some.total)} ${origin}: ${outcomes(some)}`),
    during,
  ];
}
