/**
 * Compares the smallest quota under which the ledger's verification always completes with that of
 * real servers on their embedded store. `recorded/ledger-quotas.txt` says how it was measured.
 *
 * The larger errors have two causes. Near its peak, a query can be cancelled although it survives
 * lower quotas by spilling, and a small error decides whether a step falls into that range. The
 * workers of an index join also overlap more in the model than they did on two busy cores.
 */
import { expect, test } from 'vitest';
import type { ProfileName } from '../../cluster/shared/profiles.ts';
import { readRecorded } from './recording.ts';
import { type LedgerTable, SimulatedLedger } from './simulated-ledger.ts';

interface Point extends LedgerTable {
  readonly line: string;
  readonly set: string;
  readonly profile: ProfileName;
  readonly concurrency: number;
  readonly quotaBytes: number;
}

const MIB = 2 ** 20;
const STEP = 2 ** 0.25;

const POINTS = readRecorded('ledger-quotas.txt')
  .split('\n')
  .filter((line) => /^\w/.test(line))
  .map((line): Point => {
    const [set = '', version, key, ...numbers] = line.split(/ +/);
    const [accounts = 0, rowsEach = 0, regions = 0, concurrency = 0, mib = 0] = numbers.map(Number);
    const profile = version === 'v8.5.3' ? 'v8.5.0' : (version as ProfileName);
    const primaryKey = key === 'clustered' ? key : 'nonclustered';
    const table = { accounts, rowsEach, regions, primaryKey } as const;
    return { ...table, line, set, profile, concurrency, quotaBytes: mib * MIB };
  });

/** Descends the steps that include `oneStep`, as the recording did. Stops the cluster. */
async function neededBytes(ledger: SimulatedLedger, oneStep: number): Promise<number> {
  expect(await ledger.completesUnder(2 ** 34)).toBe(true);
  // No quota above the peak can stop the statement.
  const peak = ledger.server.memory.peakTracked;
  let quota = oneStep * STEP ** Math.ceil(Math.log(peak / oneStep) / Math.log(STEP));
  while (await ledger.completesUnder(quota / STEP)) quota /= STEP;
  ledger.server.cluster.stop();
  return quota;
}

/** The model's figure as a multiple of TiDB's. */
async function ratioAt(point: Point): Promise<number> {
  const ledger = await SimulatedLedger.load(point.profile, point);
  await ledger.run('ANALYZE TABLE ledger_accounts');
  await ledger.run(`SET tidb_executor_concurrency = ${point.concurrency}`);
  return (await neededBytes(ledger, point.quotaBytes)) / point.quotaBytes;
}

test.each([
  ['grid', 39, 40],
  ['new', 15, 20],
])(
  'in the set %s, %i of %i points are within a fifth of TiDB, and none is below 0.7',
  async (set, near, all) => {
    const points = POINTS.filter((point) => point.set === set);
    expect(points).toHaveLength(all);
    const misses: string[] = [];
    for (const point of points) {
      const ratio = await ratioAt(point);
      expect(ratio, point.line).toBeGreaterThanOrEqual(0.7);
      if (Math.abs(ratio - 1) > 0.2) misses.push(`${point.line}: ${ratio.toFixed(2)}`);
    }
    expect(misses.length, misses.join('\n')).toBeLessThanOrEqual(all - near);
  },
);

// Real servers completed under the first quota, in MiB, and failed under the second.
test.each([
  ['v8.5.0', 1_000_000, 2, 8, 486, 409],
  ['v8.5.0', 1_200_000, 4, 32, 768, 512],
  ['v5.5.0-nightly', 1_200_000, 4, 32, 768, 512],
] as const)(
  'on %s, scale models of %i accounts with %i rows in %i regions need about what the full size did',
  async (profile, accounts, rowsEach, regions, enoughMib, tooLittleMib) => {
    const table = { accounts, rowsEach, regions, primaryKey: 'nonclustered' } as const;
    for (const denominator of [64, 1024]) {
      const ledger = await SimulatedLedger.load(profile, table, denominator);
      const mib = (await neededBytes(ledger, MIB / denominator)) / (MIB / denominator);
      expect(mib, `1/${denominator}`).toBeGreaterThan(0.7 * tooLittleMib);
      expect(mib, `1/${denominator}`).toBeLessThan(1.3 * enoughMib);
    }
  },
);
