/** How far a run has got, and how long it will take. The terminal and the live page show both. */
import { clock, span } from '../../base/virtual-time.ts';
import type { RunState } from '../phases/input-and-result.ts';
import { OPEN_ENDED_US } from '../settings/run-length.ts';

/**
 * The final checks of a simulation read its table about this many times as long as its setup took
 * to load and verify it. Measured on ledgers with an age of hours.
 */
const FINAL_CHECKS_PER_SETUP = 3;

/** All times are wall ms. */
export class TimeLeft {
  /** When the safety phase was first seen, and where it was then. */
  private first: { readonly ms: number; readonly nowUs: number } | undefined;
  private finalFromMs: number | undefined;

  /** @param wallLimitMs the wall time after which the workload ends */
  constructor(
    private readonly beganMs: number,
    private readonly wallLimitMs = Number.POSITIVE_INFINITY,
  ) {}

  observe(state: RunState, ms: number): void {
    if (state.safety !== undefined) this.first ??= { ms, nowUs: state.nowUs };
    if (state.phase === 'liveness') this.finalFromMs ??= ms;
  }

  /** `12 min left`; empty if there is no estimate yet. */
  describe(state: RunState, ms: number): string[] {
    const { first, finalFromMs, beganMs, wallLimitMs } = this;
    const loadFromMs = first?.ms ?? ms;
    return timeLeft(state, {
      meanSpeed: first === undefined ? 0 : (state.nowUs - first.nowUs) / 1e3 / (ms - first.ms),
      wallLeftMs: wallLimitMs - (ms - loadFromMs),
      finalChecksMs: state.events === 0 ? 0 : FINAL_CHECKS_PER_SETUP * (loadFromMs - beganMs),
      inFinalChecksMs: finalFromMs === undefined ? undefined : ms - finalFromMs,
    });
  }
}

interface Rates {
  /** Virtual seconds per wall second since the faults began; 0 if that is not known. */
  readonly meanSpeed: number;
  /** Until the wall time limit; infinite without one. */
  readonly wallLeftMs: number;
  /** The estimated wall time of the final checks; 0 on real servers, which decide that. */
  readonly finalChecksMs: number;
  /** How long they have run; undefined before them. */
  readonly inFinalChecksMs: number | undefined;
}

/** Wall time until the verdict, as far as it can be estimated. */
function timeLeft(state: RunState, rates: Rates): string[] {
  const { meanSpeed, wallLeftMs, finalChecksMs, inFinalChecksMs } = rates;
  if (inFinalChecksMs !== undefined) {
    const leftMs = finalChecksMs - inFinalChecksMs;
    return leftMs > 0
      ? [`about ${span(1000 * leftMs)} left`]
      : [`${span(1000 * inFinalChecksMs)} so far`];
  }
  const { nowUs, safety } = state;
  if (safety === undefined || nowUs >= safety.untilUs) return [];
  const isKnown = meanSpeed > 0 && !hasNoEnd(state);
  const byRunTimeUs = isKnown ? (safety.untilUs - nowUs) / meanSpeed : Number.POSITIVE_INFINITY;
  const loadUs = Math.max(0, Math.min(byRunTimeUs, wallLeftMs * 1000));
  if (!Number.isFinite(loadUs) || loadUs === 0) return [];
  return [
    state.events === 0
      ? `${span(loadUs)} of load left`
      : `${span(loadUs + 1000 * finalChecksMs)} left`,
  ];
}

function hasNoEnd({ safety }: RunState): boolean {
  return safety !== undefined && safety.untilUs - safety.fromUs >= OPEN_ENDED_US;
}

/** `27 %`, the time of a run without an end, or the phase before or after the workload. */
export function positionOf(state: RunState): string {
  const { nowUs, safety, phase } = state;
  if (safety === undefined) return 'loading';
  if (phase !== 'safety' || nowUs >= safety.untilUs) return 'final checks';
  if (hasNoEnd(state)) return clock(nowUs);
  return `${Math.floor((100 * (nowUs - safety.fromUs)) / (safety.untilUs - safety.fromUs))} %`;
}
