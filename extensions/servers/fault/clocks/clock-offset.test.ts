import { array, assert, asyncProperty, integer, nat } from 'fast-check';
import { expect, test } from 'vitest';
import { type DateSource, measureOffset } from './clock-offset.ts';

/** As hyper 0.14 does, it keeps a date for one second after it has computed it. */
function serverWith(offsetMs: number, latencyMs: number, nowMs: number): DateSource {
  let computedMs = Number.NEGATIVE_INFINITY;
  return {
    cacheMs: 1000,
    nowMs: () => nowMs,
    async sleep(ms) {
      nowMs += Math.ceil(ms);
    },
    async read() {
      if (nowMs + latencyMs > computedMs + 1000) computedMs = nowMs + latencyMs;
      nowMs += 2 * latencyMs;
      return Math.floor((computedMs + offsetMs) / 1000) * 1000;
    },
  };
}

test('the bounds contain the true offset, for any expectation and latency', async () => {
  const offset = integer({ min: -5000, max: 5000 });
  const property = asyncProperty(
    offset,
    offset,
    nat(400),
    nat(999),
    async (real, expected, latencyMs, nowMs) => {
      const [least, most] = await measureOffset(
        serverWith(real, latencyMs, nowMs),
        expected,
        30,
        () => false,
      );
      return least <= real && real <= most;
    },
  );
  await expect(assert(property, { seed: 1 })).resolves.toBeUndefined();
});

test.each([126, -145, 2000])(
  'a skew of %i ms is confirmed, and refuted by fresh dates of a clock that did not move',
  async (ms) => {
    const [least, most] = await measureOffset(serverWith(ms, 2, 0), ms, 30, () => false);
    expect(Math.max(ms - least, most - ms)).toBeLessThanOrEqual(30);
    const unmoved = await measureOffset(
      { ...serverWith(0, 2, 0), cacheMs: 0 },
      ms,
      30,
      () => false,
    );
    expect(ms < unmoved[0] || unmoved[1] < ms).toBe(true);
  },
);

test('a date that the server computed for an abandoned request refutes no skew', async () => {
  const server = serverWith(-2652, 2, 0);
  let requests = 0;
  const read = async (): Promise<number> => {
    const dateMs = await server.read();
    requests++;
    if (requests === 2) return Number.NaN;
    return requests === 3 ? dateMs - 1000 : dateMs;
  };
  const [least, most] = await measureOffset({ ...server, read }, -2652, 30, () => false);
  expect([least <= -2652, -2652 <= most, most - least <= 60]).toEqual([true, true, true]);
});

/** Other connections have made the server compute each date so long before its request. */
function withAges(offsetMs: number, latencyMs: number, agesMs: readonly number[]): DateSource {
  const server = serverWith(offsetMs, 0, 0);
  let requests = 0;
  const read = async (): Promise<number> => {
    const computedMs = server.nowMs() - (agesMs[requests++] ?? 0);
    await server.sleep(latencyMs);
    return Math.floor((computedMs + offsetMs) / 1000) * 1000;
  };
  return { ...server, read };
}

test('a slow TiKV that responds with one cached date still shows its skew', async () => {
  const [least, most] = await measureOffset(withAges(2492, 638, [0, 900]), 2492, 623, () => false);
  expect([least, most]).toEqual([1697, 2803]);
});

test('cached dates of any age never refute the true offset', async () => {
  const offset = integer({ min: -5000, max: 5000 });
  const property = asyncProperty(offset, nat(900), array(nat(1000)), async (ms, latency, ages) => {
    const [least, most] = await measureOffset(withAges(ms, latency, ages), ms, 30, () => false);
    return least <= ms && ms <= most;
  });
  await expect(assert(property, { seed: 1 })).resolves.toBeUndefined();
});

test('a TiKV whose clock did not move confirms no skew, and refutes a large one', async () => {
  const [least, most] = await measureOffset(serverWith(0, 2, 0), 126, 30, () => false);
  expect([least <= 0, 0 <= most]).toEqual([true, true]);
  const [, ofLarge] = await measureOffset(serverWith(0, 2, 0), 2492, 623, () => false);
  expect(ofLarge).toBeLessThan(2492);
});
