import { expect, test } from 'vitest';
import { samplesIn } from '../histogram.ts';
import { countPerformance } from './performance.ts';

function slopeOf(verifications: readonly { rows: number; bytes: number }[]): number | undefined {
  const counters = countPerformance({ load: [], verifications, residentBytes: [] });
  return samplesIn(counters.verificationBytesPer1000AddedRows, 1000)[0];
}

function growing(fromRows: number): { rows: number; bytes: number }[] {
  return Array.from({ length: 8 }, (_, nth) => {
    const rows = fromRows + 100 * nth;
    return { rows, bytes: 500_000 + 80 * rows };
  });
}

test('one verification with a low peak does not change the memory per added row', () => {
  const verifications = growing(1000);
  expect(slopeOf(verifications)).toBeCloseTo(80, 0);
  expect(slopeOf(verifications.with(0, { rows: 1000, bytes: 300_000 }))).toBeCloseTo(80, 0);
});

test('a table that has grown by less than a quarter gives no memory per added row', () => {
  expect(slopeOf(growing(3000))).toBeUndefined();
});
