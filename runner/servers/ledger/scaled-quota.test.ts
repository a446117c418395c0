import { expect, test } from 'vitest';
import { ScaledQuota } from './scaled-quota.ts';

const MIB = 2 ** 20;

/** A verification that spills below its need, and is cancelled below a fifth of it. */
function endings(verifications: number, growth: number): string[] {
  const quota = new ScaledQuota();
  quota.completed(4 * MIB, 0);
  const all = Array.from({ length: verifications }, (_, i) => {
    const elapsed = i / verifications;
    const need = 4 * MIB * (1 + growth * elapsed);
    const { bytes = 0 } = quota;
    if (bytes < need / 5) return 'cancelled';
    quota.completed(Math.min(need, bytes), elapsed);
    return bytes < need ? 'spilled' : 'fits';
  });
  return all.filter((ending, i) => ending !== all[i - 1]);
}

test.each([
  [20, 0],
  [200, 0.2],
  [5000, 8],
  [5000, 200],
])(
  '%i verifications of a table that grows by %f times its size fit, spill, and are cancelled',
  (verifications, growth) => {
    expect(endings(verifications, growth)).toEqual(['fits', 'spilled', 'cancelled']);
  },
);

test('after a long outage the quota falls in small steps, so that no spill is skipped', () => {
  const quota = new ScaledQuota();
  quota.completed(4 * MIB, 0);
  quota.completed(4 * MIB, 0.9);
  expect(quota.bytes).toBe(6 * MIB);
});
