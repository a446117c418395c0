/** Generated runs whose counters come from records of statements, as those of a real run do. */

import fc from 'fast-check';
import type { PressureAction, PressureRecord } from '../../checker/quota/pressure-record.ts';
import { countDowntime, downtimeIn } from '../../checker/recovery/merged-downtime.ts';
import { CatalogueChecks } from '../../checker/rows/catalogue-checks.ts';
import type { RunFacts } from '../../checker/rows/run-check.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import type { ResultCounters } from '../../reports/model/result-counters.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import { withVerdictCounts } from '../../reports/summary/result-counters.ts';
import { sampleReport } from '../samples/sample-report.ts';

const ACTION: fc.Arbitrary<PressureAction> = fc.record({
  atUs: fc.constant(1),
  action: fc.constantFrom('rate limit', 'spill', 'log', 'cancel', 'kill', 'full storage'),
  reason: fc.constantFrom('quota', 'soft limit', 'forced', 'server limit'),
  operator: fc.constantFrom('Sort', 'HashAgg'),
});

const RECORD: fc.Arbitrary<PressureRecord> = fc.record({
  fromUs: fc.constant(0),
  untilUs: fc.constant(2),
  isVerification: fc.boolean(),
  quotaBytes: fc.constant(1024),
  peakBytes: fc.integer({ min: 1, max: 2048 }),
  breachUs: fc.option(fc.constant(1), { nil: undefined, freq: 3 }),
  rows: fc.constant(1000),
  actions: fc.array(ACTION, { maxLength: 2 }),
  hasSpilled: fc.boolean(),
  outcome: fc.constantFrom('spilled', 'cancelled', 'panicked', 'interrupted', 'completed'),
});

const KILL = { fault: 'kill', hit: 'tikv-0', target: 'tikv-0', nemesis: 'random_kill', effect: '' };

const countersOf = (record: fc.Arbitrary<PressureRecord>): fc.Arbitrary<ResultCounters> =>
  fc
    .record({
      isLedger: fc.boolean(),
      ok: fc.nat(2_000_000),
      pressure: fc.array(record, { maxLength: 40, size: 'max' }),
      /** The downtime of each fault, in tenths of a second. */
      waits: fc.array(fc.integer({ min: 1, max: 599 }), { maxLength: 4 }),
    })
    .map(({ isLedger, ok, pressure, waits }) => {
      const faults = waits.map(
        (_, atUs) => ({ ...KILL, atUs, untilUs: atUs + 1, tookEffect: true }) as FaultRecord,
      );
      const each = waits.map((tenths) => ({
        fault: 'kill tikv',
        overlapped: 0,
        histogram: { [tenths]: 1 },
      }));
      const facts: RunFacts = {
        operations: { ok, fail: 0, info: 0 },
        ledger: isLedger ? { transfers: ok, verifications: 3 } : undefined,
        size: isLedger ? { scale: 1024, isRequested: false, nodes: [] } : undefined,
        faults,
        effectiveFaults: faults,
        downtime: waits.length === 0 ? undefined : downtimeIn(countDowntime(each)),
        pressure: pressure.map((one) => ({
          ...one,
          isVerification: isLedger && one.isVerification,
        })),
        mechanisms: { version: 'v8.5.0', acts: {}, isWanted: isLedger },
        checks: [],
        errors: undefined,
        recovery: [],
        measured: { load: [], verifications: [], residentBytes: [] },
      };
      return withVerdictCounts(new CatalogueChecks().count(facts, []).counters, []);
    });

export const COUNTERS = countersOf(RECORD);
export const COUNTERS_WITHOUT_PANIC = countersOf(
  RECORD.filter(({ outcome }) => outcome !== 'panicked'),
);

const SAMPLE = sampleReport({ verdict: 'valid' });

export function reportWith(counters: ResultCounters): RunReport {
  return { ...SAMPLE, plan: [], faults: [], summary: { ...SAMPLE.summary, counters } };
}
