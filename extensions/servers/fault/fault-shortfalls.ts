/** The faults that were asked for and did not act: one line for each nemesis and reason. */
import { counted } from '../../../base/counted.ts';
import { groupBy } from '../../../base/group-by.ts';
import type { FaultRecord } from '../../../nemesis/faults/fault.ts';
import { findNemesis } from '../../../nemesis/index.ts';
import type { FaultPlan } from '../../../nemesis/plan/plan.ts';
import { nounOfFault } from '../../../reports/wording/fault-words.ts';
import type { RunOptions } from '../../../runner/settings/options.ts';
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
    const kinds = [...new Set(same.map((each) => nounOfFault(each.fault?.fault ?? '')))];
    return `${fault?.nemesis} injects no ${kinds.join(' or ')} on ${targets}: ${detail}`;
  });
  const planned = new Set(faults.map(({ nemesis }) => nemesis));
  const absent = given ? [] : nemeses.filter((name) => findNemesis(name) && !planned.has(name));
  if (absent.length === 0) return lines;
  return [
    ...lines,
    `the run time has no turn for ${absent.join(', ')}: raise --run-time, or add --nemesis-mode=overlap`,
  ];
}

/** Of the many faults of a nemesis such as `mix`, some always find nothing to act on. */
const MAX_REASONS = 2;

/** As in every count of faults, fault points are left out. */
export function observedShortfalls(records: readonly FaultRecord[]): string[] {
  const faults = records.filter(({ fault }) => fault !== 'point');
  return [...groupBy(faults, ({ nemesis }) => nemesis)].flatMap(([nemesis, all]) => {
    const idle = all.filter(({ tookEffect, healed }) => !tookEffect && healed);
    const byReason = groupBy(idle, ({ note }) => note.replaceAll(/\d+/g, ''));
    if (byReason.size > MAX_REASONS) return [];
    return [...byReason.values()].map(
      (same) =>
        `${same.length} of ${counted(all.length, 'fault')} of ${nemesis} had no effect: ${same[0].note}`,
    );
  });
}
