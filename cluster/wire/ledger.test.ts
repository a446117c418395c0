import { setImmediate } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import type { FaultPlan } from '../../nemesis/plan/plan.ts';
import { runInMemory } from '../../testing/runs/run-in-memory.ts';
import { VirtualWire } from '../../testing/sql/virtual-wire.ts';

const SETTINGS = {
  seed: '32624',
  runTimeUs: SECOND_US,
  preset: 'hot',
  accounts: 20,
  concurrency: 6,
  intervalUs: 20_000,
} as const;
/** A TiDB node dies with open connections, and a store with requests in flight. */
const PLAN: FaultPlan = {
  faults: [
    kill('tidb-0', 0.2 * SECOND_US, 0.45 * SECOND_US),
    kill('tikv-1', 0.55 * SECOND_US, 0.8 * SECOND_US),
  ],
};

function kill(target: string, atUs: number, untilUs: number) {
  return { atUs, untilUs, nemesis: 'random_kill', fault: 'kill' as const, target, parameters: {} };
}

async function throughMysql2() {
  const wire = new VirtualWire();
  const drain = () => wire.drain();
  const run = await runInMemory(SETTINGS, drain, PLAN, (source) => wire.over(source));
  return { ...run, seen: wire.seen };
}

describe('the ledger, through mysql2 and the MySQL protocol', () => {
  test('has the same trace as through direct sessions, every time', async () => {
    const direct = await runInMemory(SETTINGS, async () => setImmediate(), PLAN);
    const first = await throughMysql2();
    const second = await throughMysql2();
    expect(direct.verdict.verdict).toBe('valid');
    expect(direct.result.faults.map(({ tookEffect }) => tookEffect)).toEqual([true, true]);
    const lost = direct.ops.filter(({ error }) => error?.includes('Lost connection') === true);
    expect(lost).not.toHaveLength(0);
    expect(first.seen.packets).toBeGreaterThan(500);
    // The protocol does not report a transaction's start and read timestamps.
    const expected = direct.ops.map(
      ({ startTs: _, txn: __, completeUntilUs: ___, value, ...op }) => {
        const hasTs = typeof value === 'object' && value !== null && 'readTs' in value;
        return { ...op, value: hasTs ? { ...value, readTs: undefined } : value };
      },
    );
    expect(first.ops).toEqual(expected);
    expect(first.result.events).toBe(direct.result.events);
    expect([first.result.hash, second.result.hash]).toEqual([
      direct.result.hash,
      direct.result.hash,
    ]);
  });
});
