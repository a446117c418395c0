import { SECOND_US } from '../../base/time-units.ts';
import { span } from '../../base/virtual-time.ts';
import { codeOf } from '../errors/errors.ts';
import { type ErrorKind, errorKindOf } from '../statements/error-kinds.ts';
import type { LoadFigures } from './summary.ts';

/** Counters over an interval. */
export interface LoadSample {
  lengthUs: number;
  /** The time that all clients together have waited, also for operations that have not ended. */
  busyUs: number;
  /** The part of it during which a prewrite waited for another transaction. */
  contendedUs: number;
  ended: number;
  succeeded: number;
  /** Operations that ended with an error for which `isUnserved` holds. */
  unserved: number;
  /** Operations that ended after more than `collapsedLatencyUs`, and their time. */
  slow: number;
  slowUs: number;
}

export const NO_LOAD: Readonly<LoadSample> = {
  lengthUs: 0,
  busyUs: 0,
  contendedUs: 0,
  ended: 0,
  succeeded: 0,
  unserved: 0,
  slow: 0,
  slowUs: 0,
};

export type LoadMeasure = 'throughput' | 'latency' | 'errors';

/** A healthy cluster can lose half: to more regions in each commit, or with a store less. */
export const THROUGHPUT_FACTOR = 3;
/** A paced load keeps its throughput. Its latency varies more, and milliseconds are noise. */
const LATENCY = { factor: 5, marginUs: 20_000 };
const ERROR_SHARE_MARGIN = 0.1;

const UNSERVED: readonly ErrorKind[] = ['unavailable', 'denied', 'kill', 'internal', 'unfamiliar'];

/** A conflict, a limit, or a client's own rollback shows that the database works. */
export function isUnserved(error: string): boolean {
  return codeOf(error) > 0 && UNSERVED.includes(errorKindOf(error));
}

export function sumOf(a: LoadSample, b: LoadSample): LoadSample {
  return {
    lengthUs: a.lengthUs + b.lengthUs,
    busyUs: a.busyUs + b.busyUs,
    contendedUs: a.contendedUs + b.contendedUs,
    ended: a.ended + b.ended,
    succeeded: a.succeeded + b.succeeded,
    unserved: a.unserved + b.unserved,
    slow: a.slow + b.slow,
    slowUs: a.slowUs + b.slowUs,
  };
}

/** Unlike a percentile of the successes, it sees the clients that hang or keep failing. */
export function latencyUsOf({ busyUs, succeeded }: LoadSample): number {
  return busyUs / Math.max(1, succeeded);
}

export function rateOf({ succeeded, lengthUs }: LoadSample): number {
  return (succeeded * SECOND_US) / Math.max(1, lengthUs);
}

/** Paced clients may start in bursts, so a low rate means nothing unless they were waiting. */
export function isWaiting({ busyUs, lengthUs }: LoadSample): boolean {
  return busyUs > lengthUs / 2;
}

function errorShareOf({ unserved, ended }: LoadSample): number {
  return unserved / Math.max(1, ended);
}

/**
 * The measure in which a sample has collapsed, if there is one.
 *
 * @param usualUs the latency of the baseline, with room for the clients' pauses
 */
export function collapseOf(
  sample: LoadSample,
  baseline: LoadSample,
  usualUs: number,
): LoadMeasure | undefined {
  if (errorShareOf(sample) > 2 * errorShareOf(baseline) + ERROR_SHARE_MARGIN) return 'errors';
  const latencyUs = latencyUsOf(sample);
  const isSlow = latencyUs > THROUGHPUT_FACTOR * usualUs && isWaiting(sample);
  if (isSlow && THROUGHPUT_FACTOR * rateOf(sample) < rateOf(baseline)) return 'throughput';
  return latencyUs > collapsedLatencyUs(usualUs) ? 'latency' : undefined;
}

export function collapsedLatencyUs(usualUs: number): number {
  return LATENCY.factor * usualUs + LATENCY.marginUs;
}

export function figuresOf(sample: LoadSample): LoadFigures {
  const rounded = (value: number): number => Number(value.toPrecision(3));
  return {
    perSecond: rounded(rateOf(sample)),
    ...(sample.succeeded > 0 && { latencyMs: rounded(latencyUsOf(sample) / 1000) }),
    errorShare: rounded(errorShareOf(sample)),
  };
}

/** `5.2 operations/s at 380 ms, 80 % errors`. */
export function describeLoad({ perSecond, latencyMs, errorShare }: LoadFigures): string {
  const percent = Math.round(100 * errorShare);
  const served =
    latencyMs === undefined
      ? 'no success'
      : `${perSecond} operations/s at ${span(1000 * latencyMs)}`;
  return percent === 0 ? served : `${served}, ${percent} % errors`;
}
