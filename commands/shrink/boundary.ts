import type { Boundary } from '../../reports/model/shrink-report.ts';

/**
 * Looks for a boundary between a value at which a run holds and one at which it fails, two values
 * at a time. There may be several: one is found, and both its sides were tried.
 *
 * @param unit how far apart its sides are
 * @param failsAt whether a run with this value fails; undefined if there was no time to see
 */
export async function boundaryBetween(
  start: Boundary,
  unit: number,
  failsAt: (value: number) => Promise<boolean | undefined>,
): Promise<Boundary | undefined> {
  let { holdsAt, breaksAt } = start;
  while (Math.abs(breaksAt - holdsAt) > unit) {
    const steps = Math.ceil(Math.abs(breaksAt - holdsAt) / unit);
    const thirds = [Math.ceil(steps / 3), Math.floor((2 * steps) / 3)];
    const from = holdsAt;
    const step = breaksAt > holdsAt ? unit : -unit;
    const values = [...new Set(thirds)].map((third) => from + third * step);
    const fail = await Promise.all(values.map(failsAt));
    if (fail.includes(undefined)) return undefined;
    const first = fail.indexOf(true);
    const last = first < 0 ? values.length : first;
    breaksAt = values[last] ?? breaksAt;
    holdsAt = values[last - 1] ?? holdsAt;
  }
  return { holdsAt, breaksAt };
}
