import { count, counted } from '../../base/counted.ts';
import { totalOf } from '../counters.ts';
import { type Figure, samplesIn } from '../figures.ts';
import { type BreachCounts, describeOutcomes, otherBreaches } from '../quota/breach-counts.ts';
import {
  countMechanisms,
  describeMechanisms,
  type MechanismTable,
  mechanismsIn,
  summarizeMechanisms,
} from '../quota/mechanism-counts.ts';
import { countPressure, type PressureCounts, sessionPanicsIn } from '../quota/pressure-counts.ts';
import { describeBelowQuota } from '../quota/pressure-words.ts';
import { type ResultRow, type RowVerdicts, type RunCheck, verdictRow } from './run-check.ts';

export type MemoryCounters = PressureCounts & {
  /** By the name of a mechanism of memory control: how often it acted, and whether it held. */
  readonly mechanisms?: MechanismTable;
};

/** The row of the quota contract. */
export const MEMORY: RunCheck<MemoryCounters> = {
  name: 'memory',
  start: () => ({
    count: (run) => ({
      ...countPressure(run.pressure, run.effectiveFaults, run.ledger !== undefined),
      ...(run.mechanisms && { mechanisms: countMechanisms(run.mechanisms, run) }),
    }),
  }),
  describe(counters, verdicts) {
    const { breaches } = counters;
    const all = breaches.total === 0 ? 'no quota breach' : counted(breaches.total, 'quota breach');
    const panics = sessionPanicsIn(counters);
    const withoutPanic = breaches.total === 0 ? all : `no session panic in ${all}`;
    const outcome =
      panics === 0 ? withoutPanic : `${all}; ${count(panics)} ${verdicts.expectedPanics}`;
    const stated = verdictRow(verdicts, outcome, all);
    // Without a breach there is no success to claim, and an expected panic is still a panic.
    const row = breaches.total > 0 && panics === 0 ? stated : withoutTick(stated);
    const lines = [...row.lines, summarizeMechanisms(counters.mechanisms) ?? []].flat();
    const details = [
      ...describeBreaches(counters, verdicts),
      ...describeOthers(counters),
      ...describeMechanisms(counters.mechanisms),
    ];
    return { row: { ...row, lines, ...(details.length > 0 && { details }) } };
  },
  situations: ({ breaches, verification, belowQuota = {}, mechanisms }) => ({
    'quota-breach': breaches.total,
    spill: breaches.spilled + (breaches.cancelledAfterSpill ?? 0) + (belowQuota.spilled ?? 0),
    cancel: breaches.cancelled,
    // A run without a panic has missed nothing, unless it requires one.
    panic: sessionPanicsIn({ breaches, belowQuota }) || undefined,
    'verification-breach': verification?.total,
    ...Object.fromEntries(mechanismsIn(mechanisms).map(([name, { acted }]) => [name, acted])),
  }),
  // Fewer cancellations are no gain if they have become panics.
  figures: ({ breaches: { total, spilled, cancelled, panicked } }) => [
    shareOf(spilled, total, 'spilled'),
    { ...shareOf(panicked, total, 'panicked'), worse: 'higher' },
    { ...shareOf(cancelled + panicked, total, 'were cancelled or panicked'), worse: 'higher' },
  ],
};

function shareOf(part: number, total: number, words: string): Figure {
  const samples = samplesIn({ 0: total - part, 1: part });
  const name = `quota breaches that ${words}`;
  return { name, unit: 'share', statistic: 'mean', dependsOn: ['length', 'probe'], samples };
}

function withoutTick(row: Pick<ResultRow, 'verdict' | 'lines'>): typeof row {
  return row.verdict === 'valid' ? { lines: row.lines } : row;
}

function describeBreaches(
  { breaches, verification }: MemoryCounters,
  verdicts: RowVerdicts,
): string[] {
  if (breaches.total === 0) return [];
  const isViolated = verdicts.violation !== undefined && !verdicts.violation.isExpected;
  const outcomes = (some: BreachCounts): string =>
    describeOutcomes(some, isViolated ? undefined : verdicts.expectedPanics);
  const during = `${count(breaches.duringFaults)} of the breaches overlapped a fault`;
  if (verification === undefined) return [outcomes(breaches), during];
  const parts = [
    [verification, 'by the verification'],
    [otherBreaches(breaches, verification), 'by other statements'],
  ] as const;
  return [
    ...parts
      .filter(([{ total }]) => total > 0)
      .map(([some, origin]) => `${counted(some.total, 'breach')} ${origin}: ${outcomes(some)}`),
    during,
  ];
}

function describeOthers({ belowQuota = {} }: MemoryCounters): string[] {
  const total = totalOf(belowQuota);
  if (total === 0) return [];
  return [`${counted(total, 'statement')} below the quota: ${describeBelowQuota(belowQuota)}`];
}
