import { expect, test } from 'vitest';
import { type Resources, shortageOf } from './resources.ts';

const MIB = 2 ** 20;
const PLENTY: Resources = {
  heap: { live: undefined, limit: 1000 * MIB },
  resident: 2000 * MIB,
  freeMemory: 4000 * MIB,
  jobs: 1,
  freeDisk: 1000 * MIB,
};

test('a run goes on while its final checks would still fit', () => {
  const heap = { live: 500 * MIB, limit: 1000 * MIB };
  expect(shortageOf({ ...PLENTY, heap }, 10_000 * MIB)).toBeUndefined();
  expect(shortageOf({ ...PLENTY, freeDisk: 20 * MIB }, MIB)).toBeUndefined();
});

test.each([
  [{ heap: { live: 700 * MIB, limit: 1000 * MIB } }, 'memory', '--max-old-space-size=2000'],
  [{ freeMemory: 900 * MIB }, 'memory', 'uses 2000 MiB of memory, and 900 MiB are free'],
  [{ freeMemory: 900 * MIB, jobs: 4 }, 'memory', 'fewer --jobs'],
  [{ freeDisk: 60 * MIB }, 'disk', '60 MiB of the disk are free'],
])('it ends before they would not, and says what is short: %j', (change, reason, text) => {
  expect(shortageOf({ ...PLENTY, ...change }, 100 * MIB)).toEqual({
    reason,
    text: expect.stringContaining(text),
  });
});
