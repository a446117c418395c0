import { count, counted } from '../../base/counted.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import { countNames } from '../counters.ts';
import { samplesIn } from '../figures.ts';
import { describeDowntime, describeFaultKind } from '../recovery/downtime-words.ts';
import { countDowntime, type DowntimeCounters, downtimeIn } from '../recovery/merged-downtime.ts';
import { reportFault } from '../run-checks.ts';
import type { RunCheck } from './run-check.ts';

export type FaultCounters = {
  /** Faults that took effect, without fault points. */
  readonly effective: number;
  /** Those that did not, for example because another fault prevented it. */
  readonly withoutEffect?: number;
  /** Fault points that fired, each counted once in a run. */
  readonly pointsFired?: number;
  /** The faults and fault points of each nemesis that took effect. On real servers it may be 0. */
  readonly byNemesis?: Readonly<Record<string, number>>;
  /** How long each kind of fault kept clients waiting. */
  readonly downtime?: DowntimeCounters;
};

export const FAULTS: RunCheck<FaultCounters> = {
  name: 'faults',
  rule: {
    id: 'faults.took-effect',
    text: 'every fault affected its target, unless another fault prevented it',
    unit: 'injection',
    skips: 'another fault prevented it, or PD had nothing to move',
    subject: 'faults',
    harm: 'broken rule',
    component: 'unknown',
  },
  start: () => ({
    judge(collector, faults) {
      const due = faults.filter(
        ({ tookEffect, crowdedOut, wasIdle }) => tookEffect || !(crowdedOut || wasIdle),
      );
      const failed = due.find(({ tookEffect }) => !tookEffect);
      reportFault(collector, failed);
      return { examined: due.length, skipped: faults.length - due.length };
    },
    count: ({ faults, effectiveFaults, downtime, nemeses = [] }) => ({
      effective: effectiveFaults.length,
      ...countOthers(faults),
      ...countByNemesis(nemeses, faults),
      ...(downtime && { downtime: countDowntime(downtime) }),
    }),
  }),
  describe({ effective, withoutEffect = 0, pointsFired = 0, byNemesis = {}, downtime = {} }) {
    const [worst] = downtimeIn(downtime);
    const longest =
      worst &&
      `the longest downtime was ${describeDowntime(worst.worstSeconds)}, ${describeFaultKind(worst.fault)}`;
    const points = pointsFired > 0 && `${counted(pointsFired, 'fault point')} fired`;
    const idle = withoutEffect > 0 && `${counted(withoutEffect, 'planned fault')} had no effect`;
    const others = [idle, points].filter((part) => part !== false);
    const unused = Object.keys(byNemesis).filter((name) => byNemesis[name] === 0);
    const didNothing = unused.length > 0 ? [`${unused.join(', ')} injected nothing`] : [];
    if (effective === 0) return { row: { lines: [others.join('; ') || 'none', ...didNothing] } };
    const line = [`${count(effective)} injected`, longest].filter(Boolean).join('; ');
    return { row: { lines: [line, ...didNothing], details: others } };
  },
  figures: ({ downtime = {} }) =>
    Object.entries(downtime).map(([fault, { histogram }]) => ({
      name: `downtime ${describeFaultKind(fault)}`,
      unit: 'seconds',
      worse: 'higher',
      statistic: 'mean',
      dependsOn: ['machine'],
      samples: samplesIn(histogram, 10),
    })),
};

function countByNemesis(
  nemeses: readonly string[],
  faults: readonly FaultRecord[],
): Pick<FaultCounters, 'byNemesis'> {
  const acted = faults.filter(({ tookEffect }) => tookEffect).map(({ nemesis }) => nemesis);
  if (nemeses.length === 0 && acted.length === 0) return {};
  const none = Object.fromEntries(nemeses.map((name) => [name, 0]));
  return { byNemesis: { ...none, ...countNames(acted) } };
}

/** The faults that `effective` does not count. */
export function countOthers(
  faults: readonly (Pick<FaultRecord, 'target' | 'tookEffect'> & { readonly fault: string })[],
): Required<Pick<FaultCounters, 'withoutEffect' | 'pointsFired'>> {
  const fired = faults.filter(({ fault, tookEffect }) => fault === 'point' && tookEffect);
  return {
    withoutEffect: faults.filter(({ fault, tookEffect }) => fault !== 'point' && !tookEffect)
      .length,
    pointsFired: new Set(fired.map(({ target }) => target)).size,
  };
}
