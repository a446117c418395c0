import { expect, test } from 'vitest';
import { type BuildRates, decisionOf, evidenceOf, FALSE_ALARM, nextSide } from './evidence.ts';

/** The exact chance of the label `regression`, summed over all sequences of repetitions. */
function chanceOfRegression(
  rates: Record<keyof BuildRates, number>,
  scripts: number,
  steps: number,
) {
  const none = { failed: 0, of: 0 };
  let open = new Map<string, readonly [BuildRates, number]>([
    ['', [{ build: none, base: none }, 1]],
  ]);
  let total = 0;
  for (let step = 0; step < steps; step++) {
    const next: typeof open = new Map();
    for (const [state, chance] of open.values()) {
      const side = nextSide(state);
      for (const failures of [0, 1]) {
        const { failed, of } = state[side];
        const after = { ...state, [side]: { failed: failed + failures, of: of + 1 } };
        const reached = chance * (failures ? rates[side] : 1 - rates[side]);
        const decision = decisionOf(after, scripts);
        if (decision === 'regression') total += reached;
        const key = JSON.stringify(after);
        if (decision === undefined && reached > 1e-12)
          next.set(key, [after, reached + (next.get(key)?.[1] ?? 0)]);
      }
    }
    open = next;
  }
  return total;
}

test.each([0.02, 0.05, 0.1, 0.2, 0.4, 0.8])(
  'equal builds that fail at a rate of %d stay within the chance of a false alarm',
  (rate) => {
    const chance = chanceOfRegression({ build: rate, base: rate }, 1, 150);
    expect(chance).toBeGreaterThan(0);
    expect(chance).toBeLessThan(FALSE_ALARM);
  },
);

test('among fifty scripts, one that always fails is a regression after five repetitions', () => {
  expect(chanceOfRegression({ build: 1, base: 0 }, 50, 5 + 16)).toBe(1);
  expect(chanceOfRegression({ build: 1, base: 0 }, 50, 4 + 12)).toBe(0);
});

test('a regression that fails one time in four is found within sixty repetitions', () => {
  expect(chanceOfRegression({ build: 0.25, base: 0 }, 50, 5 * 60)).toBeGreaterThan(0.99);
});

test('a defect that the build has made far more frequent is usually a regression', () => {
  expect(chanceOfRegression({ build: 1, base: 0.05 }, 50, 100)).toBeGreaterThan(0.85);
});

test('failures of the base alone are no evidence against the build', () => {
  expect(evidenceOf({ build: { failed: 0, of: 20 }, base: { failed: 20, of: 20 } })).toBe(0);
});
