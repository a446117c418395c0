import { sessionPanicsIn } from '../../checker/quota/pressure-counts.ts';
import { countersOf } from '../../reports/model/result-counters.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import { PANIC, panickedStatement } from '../../reports/wording/panics.ts';

/**
 * TiDB's action is called `cancel` whether it ends in a typed error or in a session panic. This
 * renames it where it was a panic: in the statement of the headline, and in the whole run if no
 * statement was cancelled cleanly. It needs only the report, so it also corrects saved ones.
 */
export function markPanics(report: RunReport): RunReport {
  const { memory, sequence, summary } = report;
  if (memory === undefined) return report;
  const counters = countersOf(summary).memory;
  const areAll = sessionPanicsIn(counters) > 0 && counters?.breaches.cancelled === 0;
  const culprit = panickedStatement(report);
  if (!areAll && culprit === undefined) return report;
  const isPanic = (action: string, node: string, atUs: number): boolean => {
    const isOwn = node === culprit?.node && culprit.actions.some((one) => one.atUs === atUs);
    return action === 'cancel' && (areAll || isOwn);
  };
  const marked = <T extends { action: string; atUs: number }>(one: T, node: string): T =>
    isPanic(one.action, node, one.atUs) ? { ...one, action: PANIC } : one;
  const { worst } = memory;
  const events = sequence?.events.map((event) =>
    event.kind === 'memory' && isPanic(event.text, event.lane, event.atUs)
      ? { ...event, text: PANIC }
      : event,
  );
  return {
    ...report,
    memory: {
      ...memory,
      actions: memory.actions.map((one) => marked(one, one.node)),
      ...(worst && {
        worst: { ...worst, actions: worst.actions.map((one) => marked(one, worst.node)) },
      }),
    },
    ...(sequence && events && { sequence: { ...sequence, events } }),
  };
}
