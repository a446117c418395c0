import { expect, test } from 'vitest';
import { mostUnderFaults } from './downsample.ts';

const rates = { atUs: [0, 10, 20, 30], bucketUs: 10, rates: [900, 50, 20, 700] };

test('the scale of a chart comes from the safety phase, however short that is', () => {
  const scaleOf = (fromUs: number, untilUs: number) =>
    mostUnderFaults(rates, [{ name: 'safety', fromUs, untilUs }]);
  expect(scaleOf(10, 30)).toBe(50);
  expect(scaleOf(12, 18)).toBe(50);
  expect(scaleOf(18, 22)).toBe(50);
  expect(scaleOf(10, 32)).toBe(50);
});
