import { expect, test } from 'vitest';
import { ledgerProgress } from './ledger-progress.ts';

const NO_LATENCY = { p50Us: [], p95Us: [], p99Us: [], maxUs: [], info: [] };

test('a long run keeps its total of transfers, and every verification', () => {
  const each = (value: (bucket: number) => number) =>
    Array.from({ length: 2000 }, (_, i) => value(i));
  const transfer = { ...NO_LATENCY, f: 'transfer', ok: each(() => 3), fail: each(() => 1) };
  const verify = {
    ...NO_LATENCY,
    f: 'verify',
    ok: each((i) => +(i === 6)),
    fail: each((i) => +(i === 9)),
  };
  const { transfers, verifications } = ledgerProgress({
    bucketUs: 10,
    operations: [transfer, verify],
  });
  expect(transfers.length).toBeLessThan(610);
  expect(transfers.at(-1)).toBe(6000);
  expect(verifications).toEqual([
    { atUs: 65, transfers: 19.5, ok: true },
    { atUs: 95, transfers: 28.5, ok: false },
  ]);
});
