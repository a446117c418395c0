/** The faults that were asked for and did not act: one line for each nemesis and reason. */

import { counted } from '../../../base/counted.ts';
import { groupBy } from '../../../base/group-by.ts';
import type { FaultRecord } from '../../../nemesis/faults/fault.ts';
import { nounOfFault } from '../../../reports/wording/fault-words.ts';
import type { RunOptions } from '../../../runner/settings/options.ts';
import type { CarriedPlan } from './carry-over.ts';
import type { Diagnosis } from './diagnosis.ts';

/** Those that are known before the run. */
export interface Foreseen {
  readonly shortfalls: readonly string[];
  /** Those of the shortfalls that make the run unknown. */
  readonly omitted: readonly string[];
}

/** @param refused the faults that the open servers cannot take */
export function foreseenOf(
  { plan }: Pick<RunOptions, 'plan'>,
  { omissions, approximations }: Omit<CarriedPlan, 'plan'>,
  refused: readonly Diagnosis[],
): Foreseen {
  const missing = [...omissions, ...describeRefused(refused)];
  // A nemesis may act in its other rounds, but a plan names each of its faults.
  return { shortfalls: [...missing, ...approximations], omitted: plan ? missing : [] };
}

function describeRefused(omitted: readonly Diagnosis[]): string[] {
  return [...groupBy(omitted, ({ fault, detail }) => `${fault?.nemesis} ${detail}`).values()].map(
    (same) => {
      const [{ fault, detail }] = same;
      const targets = [...new Set(same.map((each) => each.fault?.target))].sort().join(', ');
      const kinds = [...new Set(same.map((each) => nounOfFault(each.fault?.fault ?? '')))];
      return `${fault?.nemesis} injects no ${kinds.join(' or ')} on ${targets}: ${detail}`;
    },
  );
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
