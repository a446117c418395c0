import { counted } from '../../base/counted.ts';
import { figureOf, state, stateBreaches, stateEach } from '../figures/state.ts';
import { countMechanisms, type MechanismTable, mechanismsIn } from '../quota/mechanism-counts.ts';
import { countPressure, type PressureCounts } from '../quota/pressure-counts.ts';
import { describeBelowQuota } from '../quota/pressure-words.ts';
import { type RunCheck, verdictRow } from './run-check.ts';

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
  describe(memory, verdicts) {
    const counters = { memory };
    const breaches = stateBreaches(counters);
    const below = stateEach(['belowQuota'], counters).map(
      (figure) => `${figure}: ${describeBelowQuota(memory.belowQuota ?? {})}`,
    );
    const figures = [breaches, ...neededBelowQuota(memory)].join('; ');
    const details = [
      ...stateEach(['verificationBreaches', 'breachesDuringFaults'], counters),
      ...below,
    ];
    const stated = verdictRow(verdicts, `no session panic; ${figures}`, figures);
    if (stated.verdict !== 'valid') return { row: { ...stated, details } };
    // An accepted panic is still a panic, and without a breach there is no success to claim.
    if (figureOf('panics', counters) > 0) {
      const line = `${state('panics', counters)}, which the settings accept; ${figures}`;
      return { row: { lines: [line], details } };
    }
    if (figureOf('breaches', counters) > 0) return { row: { ...stated, details } };
    return { row: { lines: isSubjectOfRun(memory) ? [`not tested; ${figures}`] : [], details } };
  },
  situations: (memory) => ({
    'quota-breach': memory.breaches.total,
    spill: spillsIn(memory),
    cancel: memory.breaches.cancelled,
    // A run without a panic has missed nothing, unless it requires one.
    panic: figureOf('panics', { memory }) || undefined,
    'verification-breach': memory.verification?.total,
    ...Object.fromEntries(
      mechanismsIn(memory.mechanisms).map(([name, { acted }]) => [name, acted]),
    ),
  }),
};

function isSubjectOfRun({ ledgers, mechanisms }: MemoryCounters): boolean {
  return ledgers !== undefined || mechanismsIn(mechanisms).length > 0;
}

/** The statements that spilled, however they ended. */
function spillsIn({ breaches, belowQuota = {}, otherSpills = 0 }: MemoryCounters): number {
  const { spilled, cancelledAfterSpill = 0 } = breaches;
  return spilled + cancelledAfterSpill + (belowQuota.spilled ?? 0) + otherSpills;
}

/** The endings below the quota without which the breaches would seem to contradict another figure. */
function neededBelowQuota(memory: MemoryCounters): string[] {
  const { breaches, belowQuota = {}, verification, verificationBelowQuota: own = {} } = memory;
  const needed = (['spilled', 'cancelled'] as const).filter(
    (ending) => (verification?.[ending] ?? 0) + (own[ending] ?? 0) > breaches[ending],
  );
  return [...needed, 'panicked' as const].flatMap((ending) => {
    const times = belowQuota[ending] ?? 0;
    const verb = ending === 'cancelled' ? 'failed' : ending;
    return times === 0 ? [] : `${counted(times, 'other')} ${verb} below the quota`;
  });
}
