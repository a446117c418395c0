/** Every size and duration that Wavetank prints can be given to a flag. */

import fc from 'fast-check';
import { expect, test } from 'vitest';
import { formatByteSize, formatSize } from '../../base/size.ts';
import { clock, clockMs, formatDuration, span } from '../../base/virtual-time.ts';
import { duration } from '../../cluster/checks/message-parts.ts';
import { formatBytes } from '../../cluster/tidb/language.ts';
import { bytes, roundedBytes } from '../../reports/wording/wording.ts';
import { parseFlag } from '../request/parse-flags.ts';
import { BYTES, durationOf } from './scalar.ts';

const RUNS = { seed: 1, numRuns: 2000 };

/** Whole numbers from 1, with every order of magnitude as likely. */
function upToBits(most: number): fc.Arbitrary<number> {
  return fc.integer({ min: 1, max: most }).chain((bits) => fc.integer({ min: 1, max: 2 ** bits }));
}

function sizeOf(text: string): number {
  return parseFlag('mem-quota', BYTES, text) ?? Number.NaN;
}

test.each([
  { print: formatByteSize, share: 0 },
  { print: formatSize, share: 0.051 },
  { print: bytes, share: 0.051 },
  { print: formatBytes, share: 0.006 },
])('a size from $print.name reads back as the same, up to its rounding', ({ print, share }) => {
  const readsBack = (size: number): void => {
    expect(Math.abs(sizeOf(print(size)) - size)).toBeLessThanOrEqual(share * size);
  };
  fc.assert(fc.property(upToBits(50), readsBack), RUNS);
});

test('a size that is rounded up reads back as no less, and one rounded down as no more', () => {
  const staysOnItsSide = (size: number, decimals: number): void => {
    expect(sizeOf(roundedBytes(size, Math.ceil, decimals).text)).toBeGreaterThanOrEqual(size);
    expect(sizeOf(roundedBytes(size, Math.floor, decimals).text)).toBeLessThanOrEqual(size);
  };
  fc.assert(fc.property(upToBits(42), fc.integer({ min: 1, max: 3 }), staysOnItsSide), RUNS);
});

test.each([
  { print: formatDuration, share: 0, stepUs: 0 },
  { print: span, share: 0.051, stepUs: 0 },
  { print: duration, share: 0.051, stepUs: 500 },
  { print: clock, share: 0, stepUs: 1_000_000 },
  { print: clockMs, share: 0, stepUs: 1000 },
])('a duration from $print.name reads back as the same, up to its rounding', (format) => {
  const readsBack = (us: number): void => {
    const read = parseFlag('run-time', durationOf(0), format.print(us)) ?? Number.NaN;
    expect(Math.abs(read - us)).toBeLessThanOrEqual(format.share * us + format.stepUs);
  };
  fc.assert(fc.property(upToBits(44), readsBack), RUNS);
});
