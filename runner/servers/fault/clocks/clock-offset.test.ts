import { assert, asyncProperty, integer, nat } from 'fast-check';
import { expect, test } from 'vitest';
import { type DateSource, measureOffset } from './clock-offset.ts';

/** As hyper 0.14 does, it keeps a date for one second after it has computed it. */
function serverWith(offsetMs: number, latencyMs: number, nowMs: number): DateSource {
  let computedMs = Number.NEGATIVE_INFINITY;
  return {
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
  'a skew of %i ms is confirmed, and refuted on a clock that did not move',
  async (ms) => {
    const [least, most] = await measureOffset(serverWith(ms, 2, 0), ms, 30, () => false);
    expect(Math.max(ms - least, most - ms)).toBeLessThanOrEqual(30);
    const unmoved = await measureOffset(serverWith(0, 2, 0), ms, 30, () => false);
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
