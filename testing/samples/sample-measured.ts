import { histogramOf } from '../../checker/histogram.ts';
import { countPerformance } from '../../checker/rows/performance.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import type { SeedResult } from '../../runner/soak/folder/seed-result.ts';
import { sampleResult } from './sample-soak.ts';

/** By which factor a build differs from the usual one. */
export interface SampleBuild {
  readonly downtime?: number;
  readonly verificationMemory?: number;
}

const SIZES = {
  endings: { completed: 2 },
  requested: 0,
  scale: { 1: 1 },
  quotaBytes: { 0: 1 },
  fewestRows: { 1000: 1 },
  mostRows: { 2000: 1 },
};

/** Valid seeds whose figures vary by seed and by sample, as those of a soak do. */
export function measuredSeeds(first: number, seeds: number, build: SampleBuild = {}): SeedResult[] {
  return Array.from({ length: seeds }, (_, nth) => measuredSeed(String(first + nth), build));
}

function measuredSeed(seed: string, build: SampleBuild): SeedResult {
  const { downtime = 1, verificationMemory = 1 } = build;
  const rng = new Rng(seed, 'measured');
  const around = (value: number): number => (value * (70 + rng.nextInt(61))) / 100;
  const some = (value: number): number[] => Array.from({ length: 6 }, () => around(value));
  const [perSecond, bytes] = [around(20), around(400_000) * verificationMemory];
  const performance = countPerformance({
    load: some(perSecond).map((rate) => ({ perSecond: rate, latencyUs: around(7000) })),
    verifications: [1000, 2000].map((rows) => ({ rows, bytes: (bytes * rows) / 2000 })),
    residentBytes: some(2 ** 20),
  });
  const downtimeOf = (tenths: number) => ({ overlapped: 0, histogram: histogramOf(some(tenths)) });
  const faults = {
    effective: 12,
    downtime: { 'kill tikv': downtimeOf(150 * downtime), 'pause pd': downtimeOf(80 * downtime) },
  };
  const size = { ...SIZES, peakBytes: histogramOf([bytes]) };
  const reach = { case: 'ledger', operations: 100, faults: 12, events: {} };
  return sampleResult(seed, { reach, counters: { performance, faults, size } });
}
