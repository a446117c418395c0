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

export function observedShortfalls(faults: readonly FaultRecord[]): string[] {
  const idle = faults.filter(({ tookEffect, healed }) => !tookEffect && healed);
  const byNemesis = groupBy(faults, ({ nemesis }) => nemesis);
  return [
    ...groupBy(idle, ({ nemesis, note }) => `${nemesis} ${note.replaceAll(/\d+/g, '')}`).values(),
  ].map((same) => {
    const [{ nemesis, note }] = same;
    const all = counted(byNemesis.get(nemesis)?.length ?? 0, 'fault');
    return `${same.length} of ${all} of ${nemesis} had no effect: ${note}`;
  });
}
