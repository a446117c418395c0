import { expect, test } from 'vitest';
import { applyEtcd, INITIAL_STATE } from './etcd-state.ts';

test('a delayed save does not move the end of the TSO window back', () => {
  const state = { ...INITIAL_STATE, leader: 1, savedMs: 5050 };
  const savedAfter = (savedMs: number): number =>
    applyEtcd(state, { kind: 'save-timestamp', member: 1, savedMs }).state.savedMs;
  expect(savedAfter(5000)).toBe(5050);
  expect(savedAfter(8000)).toBe(8000);
});
