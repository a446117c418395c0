import { expect, test } from 'vitest';
import { CLIENT_POINTS, firedIn, termsOf } from '../../../../nemesis/faults/client-failpoints.ts';
import { recordedFiring } from '../../testing/recordings.ts';
import { InterruptionCounter } from './interrupted-commits.ts';

test.each([
  [/type=Commit/, 'txn.commit.lose-response'],
  [/type=CheckTxnStatus/, undefined],
  [/delay before commit/, 'txn.commit.delay'],
  [/delay before async/, 'txn.rollback.delay'],
  [/skip cleanup/, 'txn.skip-cleanup'],
  [/failpoint print/, 'txn.short-ttl'],
  [/undetermined/, 'txn.no-retry'],
])("TiDB's line with %s shows a firing of %s", (pattern, point) => {
  expect(firedIn(recordedFiring(pattern))).toBe(point);
});

test('every term is in the grammar of pingcap/failpoint', () => {
  const chains = [...CLIENT_POINTS.keys()].flatMap((name) => termsOf(name, 7, 1500));
  for (const term of chains.flatMap(([, chain]) => chain.split('->')))
    expect(term).toMatch(/^(?:\d+[%*])+(?:return|sleep|print)(?:\((?:\d+|true|"[^"]+")\))?$/);
});

test("a client's commit counts once however many responses it loses", () => {
  const counter = new InterruptionCounter();
  const line = recordedFiring(/type=Commit.*external/);
  const internal = line.replaceAll('external', 'internal').replace('start_version:4', '$&4');
  for (const each of [line, line, internal])
    counter.fired('txn.commit.lose-response', 'tidb-0', each, 0);
  expect(counter.counts).toEqual({ lostResponse: 1, killed: 0 });
});

test.each([
  ['tidb-0', 1000, 1],
  ['tidb-1', 1000, 0],
  ['tidb-0', 5000, 0],
])('a kill of %s after %d ms interrupts %d commit held on tidb-0 for 4 s', (node, atMs, killed) => {
  const counter = new InterruptionCounter();
  counter.fired('txn.commit.delay', 'tidb-0', recordedFiring(/delay before commit/), 0);
  counter.nodeKilled(node, atMs);
  expect(counter.counts.killed).toBe(killed);
});
