/**
 * Sizes that a scale model has estimated for production. The model is off by up to a fifth, so they
 * are rounded to steps of about that size.
 */

import { count } from './counted.ts';

const STEPS = [1, 1.2, 1.5, 2, 2.5, 3, 3.5, 4, 4.5, 5, 6, 7, 8, 9, 10];

/** The nearest step, such as 3,000,000 for 3,094,528. */
export function roughly(value: number): number {
  let decade = 1;
  while (value >= 10 * decade) decade *= 10;
  const distanceTo = (step: number): number => Math.abs(step * decade - value);
  const nearest = STEPS.reduce((best, step) => (distanceTo(step) < distanceTo(best) ? step : best));
  return nearest * decade;
}

/** `48,000`, `3.5 million`, `2 billion`: with two significant digits. */
export function formatRows(rows: number): string {
  const rounded = Number(rows.toPrecision(2));
  if (rounded >= 1e9) return `${rounded / 1e9} billion`;
  return rounded >= 1e6 ? `${rounded / 1e6} million` : count(rounded);
}

const UNITS = ['bytes', 'KiB', 'MiB', 'GiB', 'TiB'];

/** The memory of the machine of a simulated TiDB node, at full size. */
export const SIMULATED_MACHINE_BYTES = 16 * 2 ** 30;

/** `1 GiB`, `1.5 GiB`, `300 KiB`: a size that is known, such as a quota. */
export function formatBytes(bytes: number): string {
  return inUnit(bytes, 1024, (value) => Number(value.toFixed(1)));
}

/** `1.2 GiB`, `450 MiB`: an estimate. */
export function formatRoughBytes(bytes: number): string {
  return inUnit(bytes, 950, roughly);
}

/** @param limit from this value on, the next unit is used */
function inUnit(bytes: number, limit: number, round: (value: number) => number): string {
  let [value, unit] = [bytes, 0];
  for (; value >= limit && unit < UNITS.length - 1; unit++) value /= 1024;
  return `${round(value)} ${UNITS[unit]}`;
}
