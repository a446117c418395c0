import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import { composeMeasurements, type RecordedRun } from './measurements.ts';

/** A minute in which a kill from second 20 to 30 stops all transfers until second 35. */
function sampleRun(differs: Partial<RecordedRun> = {}): RecordedRun {
  const seconds = Array.from({ length: 60 }, (_, second) => second);
  const ok = seconds.map((second) => (second >= 20 && second < 35 ? 0 : 10));
  const p50Us = ok.map((count) => (count === 0 ? null : 7000));
  const rest = { fail: [], info: [], p50Us, p95Us: [], p99Us: [], maxUs: [] };
  const kill = { fault: 'kill', atUs: 20 * SECOND_US, untilUs: 30 * SECOND_US, tookEffect: true };
  return {
    series: {
      bucketUs: SECOND_US,
      operations: [
        { f: 'verify', ok: seconds.map(() => 1), ...rest },
        { f: 'transfer', ok, ...rest },
      ],
    },
    phases: [{ name: 'safety', fromUs: 0, untilUs: 60 * SECOND_US }],
    faults: [kill as FaultRecord],
    nodes: ['tidb-0', 'tidb-1'].map((name) => ({ name, kind: 'tidb' })),
    ...differs,
  };
}

test('the load is that of the most frequent operation, outside faults and their aftermath', () => {
  const { load } = composeMeasurements(sampleRun());
  expect(load).toEqual(new Array(15).fill({ perSecond: 10, latencyUs: 7000 }));
});

test('a verification has the rows of its time, unless a limit has restricted its memory', () => {
  const verificationUsage = [
    { atUs: 9.5 * SECOND_US, ending: 'completed', quotaBytes: 8000, memoryBytes: 5000, rows: 300 },
    { atUs: 50 * SECOND_US, ending: 'completed', quotaBytes: 8000, memoryBytes: 8000, rows: 400 },
  ] as const;
  expect(composeMeasurements(sampleRun({ verificationUsage })).verifications).toEqual([
    { bytes: 5000, rows: 300 },
  ]);
});

test('real servers give their verifications, and the memory of the largest TiDB', () => {
  const realCluster: RecordedRun['realCluster'] = {
    samples: [],
    verifications: [
      { atUs: 0, ending: 'completed', quotaBytes: 0, memoryBytes: 900, rows: 120 },
      { atUs: 0, ending: 'cancelled', quotaBytes: 0 },
    ],
    resources: [
      { atUs: SECOND_US, servers: { 'tidb-0': { memory: 5 }, 'tidb-1': { memory: 7 } } },
      { atUs: 40 * SECOND_US, servers: { 'tidb-0': { memory: 9 }, 'tidb-1': { files: 30 } } },
    ],
  };
  expect(composeMeasurements(sampleRun({ realCluster }))).toMatchObject({
    verifications: [{ bytes: 900, rows: 120 }],
    residentBytes: [7, 9],
  });
});

test('a load that never succeeds has a throughput of zero', () => {
  const { bucketUs, operations } = sampleRun().series;
  const stalled = operations.map((one) => ({ ...one, ok: [], p50Us: [] }));
  const { load } = composeMeasurements(sampleRun({ series: { bucketUs, operations: stalled } }));
  expect(load).toEqual(new Array(15).fill({ perSecond: 0, latencyUs: undefined }));
});

test('a wait that outlasts its fault is downtime, and no throughput of zero', () => {
  const { bucketUs, operations } = sampleRun().series;
  const late = operations.map((one) => ({
    ...one,
    ok: one.ok.map((n, at) => (at >= 20 && at < 55 ? 0 : n)),
  }));
  const { load } = composeMeasurements(sampleRun({ series: { bucketUs, operations: late } }));
  expect(load.map(({ perSecond }) => perSecond)).toEqual(new Array(8).fill(10));
});
