import type { WorstStatement } from '../../reports/model/memory-report.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import { sampleReport } from './sample-report.ts';

const MIB = 2 ** 20;
const MINUTE_US = 60_000_000;
const QUOTA = 16 * MIB;

/**
 * An hour in which a statement grows into its quota and panics, as a run records it: TiDB calls the
 * last action `cancel`.
 */
export function samplePanic(changes: Partial<WorstStatement> = {}, cancelled = 0): RunReport {
  const report = sampleReport({ verdict: 'invalid' });
  const { atUs = 0 } = report.firstViolation ?? {};
  const node = 'tidb-0';
  const at = (action: string, us: number) => ({
    action,
    atUs: us,
    node,
    consumed: QUOTA,
    quota: QUOTA,
  });
  const own = [...Array(9).fill('rate-limit'), 'spill', 'cancel'].map((action, i) =>
    at(action, atUs - 10 + i),
  );
  const actions = [
    at('rate-limit', 30 * MINUTE_US),
    at('spill', 35 * MINUTE_US),
    ...own,
    at('cancel', 50 * MINUTE_US),
  ];
  const levels = Array.from({ length: 60 }, (_, i) => {
    return { node, fromUs: i * MINUTE_US, consumed: QUOTA * (0.5 + i / 60) };
  });
  const worst: WorstStatement = {
    node,
    connection: 305,
    sql: 'select sum(balance) from ledger_accounts',
    beganUs: atUs - 1000,
    endedUs: atUs,
    maxConsumed: 18 * MIB,
    maxDisk: MIB,
    quota: QUOTA,
    errorCode: 1105,
    errorText: 'Out Of Memory Quota![conn_id=305]',
    isCulprit: true,
    isLeft: false,
    actions: own,
    logs: [],
    ...changes,
  };
  const breaches = { total: 140, spilled: 1, cancelled, panicked: 131, duringFaults: 0 };
  const violated = 'quota.no-panic';
  const sentence = 'exceeding the memory quota caused a panic: "Out Of Memory Quota!"';
  return {
    ...report,
    summary: {
      ...report.summary,
      memory: { quota: QUOTA, peakTracked: 18 * MIB, actions: { cancel: 150, spill: 2 } },
      counters: { memory: { breaches } },
    },
    checks: [{ name: violated, verdict: 'invalid', cause: sentence, ops: [], atUs }],
    headline: { sentence, violated, rule: 'no panic' },
    memory: { quota: QUOTA, levelUs: MINUTE_US, levels, actions, actionsMeasured: 14, worst },
  };
}
