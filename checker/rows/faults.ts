import { counted } from '../../base/counted.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import { countNames } from '../counters.ts';
import { state, stateEach } from '../figures/state.ts';
import { countDowntime, type DowntimeCounters } from '../recovery/merged-downtime.ts';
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
  /** The same for each step of a hand-written plan. */
  readonly byStep?: Readonly<Record<string, number>>;
  /** How long each kind of fault kept clients waiting. */
  readonly downtime?: DowntimeCounters;
};

export const FAULTS: RunCheck<FaultCounters> = {
  name: 'faults',
  rule: {
    id: 'faults.took-effect',
    text: 'every fault must affect its target, unless another fault prevented it',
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
      ...countByStep(faults),
      ...(downtime && { downtime: countDowntime(downtime) }),
    }),
  }),
  describe(faults) {
    const { effective, pointsFired = 0, byNemesis = {}, downtime = {} } = faults;
    const unused = Object.keys(byNemesis).filter((name) => byNemesis[name] === 0);
    const didNothing = unused.length > 0 ? [`${unused.join(', ')} injected nothing`] : [];
    const idle = stateEach(['idleFaults'], { faults });
    const points = pointsFired > 0 ? [`${counted(pointsFired, 'fault point')} fired`] : [];
    if (effective === 0)
      return {
        row: {
          lines: [idle.length > 0 ? 'none took effect' : 'none', ...didNothing],
          details: [...idle, ...points],
        },
      };
    const hasDowntime = Object.keys(downtime).length > 0;
    const longest = hasDowntime ? `; ${state('longestDowntime', { faults })}` : '';
    const lines = [state('faults', { faults }) + longest, ...didNothing];
    return { row: { lines, details: [...idle, ...points] } };
  },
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

function countByStep(faults: readonly FaultRecord[]): Pick<FaultCounters, 'byStep'> {
  const acted = faults.flatMap(({ step, tookEffect }) => (tookEffect && step) || []);
  return acted.length === 0 ? {} : { byStep: countNames(acted) };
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
