/**
 * Measures a server's wall clock from outside. The `Date` header has only whole seconds, but each
 * response bounds the offset on both sides. One request is timed just before the expected change
 * of the second, and one just after.
 *
 * This method cannot confirm an offset below about 10 ms, or that TiKV is more than 30 s behind.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { httpRequest } from '../../connect/http-request.ts';

/** The offset is between these; ms. */
export type OffsetBounds = readonly [least: number, most: number];

/** TiKV's HTTP library computes a date at any event of any connection, and reuses it this long. */
export const TIKV_DATE_CACHE_MS = 1000;
const PAUSE_MS = TIKV_DATE_CACHE_MS + 100;
const MAX_REQUESTS = 10;
const RESPONSE_MS = 2000;

export interface DateSource {
  /** How long the server reuses a date. */
  readonly cacheMs: number;
  nowMs(): number;
  sleep(ms: number): Promise<void>;
  /** The server's time, rounded down to a second; NaN if it does not respond. */
  read(): Promise<number>;
}

export function datesAt(url: string, cacheMs: number): DateSource {
  return {
    cacheMs,
    nowMs: Date.now,
    sleep: (ms) => sleep(ms, undefined, { ref: false }),
    read: () =>
      httpRequest(url, RESPONSE_MS).then(
        ({ headers }) => Date.parse(headers.date ?? ''),
        () => Number.NaN,
      ),
  };
}

/**
 * Narrows the bounds until they are within `toleranceMs` of the expected offset, or exclude it.
 * A paused server responds to abandoned requests when it resumes, and then reuses that date. So
 * after a request without a response, the next response gives no upper bound.
 */
export async function measureOffset(
  source: DateSource,
  expectedMs: number,
  toleranceMs: number,
  isAbandoned: () => boolean,
): Promise<OffsetBounds> {
  let [least, most] = [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY];
  // A health probe may have been abandoned too.
  let mayBeStale = true;
  for (let sent = 0; sent < MAX_REQUESTS && !isAbandoned(); sent++) {
    const [below, above] = [expectedMs - least, most - expectedMs];
    if (Math.min(below, above) < 0 || Math.max(below, above) <= toleranceMs) break;
    const aimMs = expectedMs + (below >= above ? -toleranceMs / 4 : toleranceMs / 2);
    const changeMs = Math.ceil((source.nowMs() + PAUSE_MS + aimMs) / 1000) * 1000;
    await source.sleep(changeMs - aimMs - source.nowMs());
    const sentMs = source.nowMs();
    const dateMs = await source.read();
    if (Number.isNaN(dateMs)) {
      mayBeStale = true;
      continue;
    }
    // Our own clock is rounded down to a millisecond.
    least = Math.max(least, dateMs - source.nowMs() - 1);
    // Any date may come from the cache, so it refutes an offset only if its age cannot explain it.
    const ifFresh = dateMs + 1000 - sentMs;
    const bound = ifFresh < expectedMs ? ifFresh + source.cacheMs : ifFresh;
    if (!mayBeStale) most = Math.min(most, bound);
    mayBeStale = false;
  }
  return [least, most];
}
