/** The faults that were asked for and did not act: one line for each nemesis and reason. */
import { counted } from '../../base/counted.ts';
import type { FaultRecord } from '../../nemesis/fault.ts';
import { findNemesis } from '../../nemesis/index.ts';
import type { FaultPlan } from '../../nemesis/plan.ts';
import { groupBy } from '../../reports/group-by.ts';
import type { RunOptions } from '../settings/options.ts';
import type { Diagnosis } from './diagnosis.ts';

/** Those that are known before the run. */
export function foreseenShortfalls(
  { nemeses, plan: given }: Pick<RunOptions, 'nemeses' | 'plan'>,
  { faults }: FaultPlan,
  omitted: readonly Diagnosis[],
): string[] {
  const lines = [
    ...groupBy(omitted, ({ fault, detail }) => `${fault?.nemesis} ${detail}`).values(),
  ].map((same) => {
    const [{ fault, detail }] = same;
    const targets = [...new Set(same.map((each) => each.fault?.target))].sort().join(', ');
    return `${fault?.nemesis} cannot act on ${targets}: ${detail}`;
  });
  const planned = new Set(faults.map(({ nemesis }) => nemesis));
  const absent = given ? [] : nemeses.filter((name) => findNemesis(name) && !planned.has(name));
  if (absent.length === 0) return lines;
  return [
    ...lines,
    `the run time has no turn for ${absent.join(', ')}: raise --run-time, or add --nemesis-mode=overlap`,
  ];
}

/** A nemesis such as `mix` tries many faults, of which some always find nothing to act on. */
const MAX_REASONS = 2;

export function observedShortfalls(faults: readonly FaultRecord[]): string[] {
  return [...groupBy(faults, ({ nemesis }) => nemesis)].flatMap(([nemesis, all]) => {
    const idle = all.filter(({ tookEffect, healed }) => !tookEffect && healed);
    const line = (count: number, reason: string): string =>
      `${count} of ${counted(all.length, 'fault')} of ${nemesis} had no effect: ${reason}`;
    const byReason = groupBy(idle, ({ note }) => note.replaceAll(/\d+/g, ''));
    if (byReason.size > MAX_REASONS) return line(idle.length, 'the report has each reason');
    return [...byReason.values()].map((same) => line(same.length, same[0].note));
  });
}
