import type { Boundary } from '../../reports/model/shrink-report.ts';

/**
 * Searches for a boundary between a passing and a failing value, two values at a time. If there are
 * several it finds one, and both of its sides have been run.
 *
 * @param unit the distance between its sides
 * @param failsAt whether a run with this value fails; undefined if the budget ran out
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
