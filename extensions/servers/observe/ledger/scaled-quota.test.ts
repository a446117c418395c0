import { describe, expect, test } from 'vitest';
import { ScaledQuota } from './scaled-quota.ts';

const MIB = 2 ** 20;

/** The endings in order, of a verification that spills only between two shares of its need. */
function endings(verifications: number, growth: number, [least, most]: [number, number]): string[] {
  const quota = new ScaledQuota(4 * MIB);
  const all = Array.from({ length: verifications }, (_, i) => {
    const elapsed = i / verifications;
    const need = 4 * MIB * (1 + growth * elapsed);
    const share = quota.bytes / need;
    const breach = least <= share && share <= most ? 'spilled' : 'cancelled';
    const ending = share >= 1 ? 'completed' : breach;
    quota.update({ ending, memoryBytes: Math.min(need, quota.bytes) }, elapsed);
    return ending;
  });
  return all.filter((ending, i) => ending !== all[i - 1]);
}

describe.each([
  [40, 0],
  [200, 0.2],
  [5000, 8],
  [5000, 200],
])('%i verifications of a table that grows by %f times its size', (verifications, growth) => {
  test('first fit, then spill, and are then cancelled', () => {
    expect(endings(verifications, growth, [0.3, 1])).toEqual(['completed', 'spilled', 'cancelled']);
  });

  // Measured on TiDB master 9a5c8821c6 with TiKV.
  test('find a narrow range of spills below the first cancellations', () => {
    expect(endings(verifications, growth, [0.58, 0.66])).toEqual([
      'completed',
      'cancelled',
      'spilled',
      'cancelled',
    ]);
  });
});
