import { expect, test } from 'vitest';
import { UNWATCHED } from '../../phases/input-and-result.ts';
import { runPhasesOnNode } from '../../phases/run-phases-on-node.ts';
import { drain } from '../../run/drain.ts';
import { trial } from '../../run/trial.ts';
import { assemble } from '../../simulation/assemble.ts';
import { optionsOfPlainSeed } from '../plain-soak.ts';

async function violatedBy(seed: number, bugs: readonly string[]): Promise<string[]> {
  const options = optionsOfPlainSeed(seed, undefined, { bugs });
  const { failures } = await trial(options, () => false);
  return failures.map(({ rule, check }) => rule || check);
}

const FOUND = [
  ['gc.skipsMergedRange', 29, 'liveness.transactions'],
  ['merge.stalePeerStays', 350, 'state.regions'],
  ['mem.sessionUnwatched', 1, 'quota.audit'],
  ['txn.sharedBackoffBudget', 1, 'txn.client'],
  ['txn.primaryNeverWritten', 12, 'txn.decision'],
  ['mem.emptiedNeverSpills', 17, 'quota.audit'],
  ['mem.hintIgnoredByWrites', 4054, 'quota.audit'],
  ['txn.slowAfterStoreReturns', 105, 'progress.recovery'],
  ['txn.slowWhileStoreIsDown', 105, 'progress.recovery'],
] as const;

test.each(FOUND)('a plain soak finds %s with seed %s', async (bug, seed, rule) => {
  expect(await violatedBy(seed, [bug])).toEqual([rule]);
});

test.each([...new Set(FOUND.map(([, seed]) => seed))])(
  'seed %s passes without a defect',
  async (seed) => {
    expect(await violatedBy(seed, [])).toEqual([]);
  },
);

test.each([
  ['a scheduler that is removed before etcd has stored it stays removed', 98_063_605],
  ['a write proceeds if its leader becomes the only voter while it waits', 98_101_179],
  ['the only replica that has applied a split may be removed', 98_102_119],
  ['a long wait for the TSO after the heal does not starve the verifier', 98_103_360],
  ['GC may remove a protected rollback exactly at the safe point', 98_111_234],
  ['a sort waits for the spill that it has requested of another operator', 98_112_011],
  ['53 parallel reads each have their own backoff budget', 98_114_676],
  ['the retries of a backfill are not divided into a request for each key', 12_000_073],
  ['the timers of PD do not multiply while it waits for ids', 25_000_002],
  ['a stale read is planned without an index that was added after it', 31_000_260],
  ['an optimistic UPDATE finds a duplicate in a nonclustered key at once', 290],
  ['a DELETE of an own row finds no duplicate after its lock was lost', 63_002_323],
  ['a schema change may wait for a lock while the TSO is 46 minutes ahead', 64_001_628],
  ['GC may overtake the lock resolver of ADMIN CHECK TABLE', 64_002_976],
  ['PD replaces a voter on a tombstone store in a region with an orphan learner', 64_011_403],
  ['a stale wait-for edge expires before a statement has used all its retries', 64_011_407],
  ['an upsert from a join may change its row after the lock was lost', 65_002_596],
  ['a new leader may refuse reads for as long as all its appends are lost', 65_005_576],
  ['a node that a scale-in has removed during a fault is not restarted', 72_021_222],
])('%s', async (_title, seed) => {
  const { verdict } = await trial(optionsOfPlainSeed(seed), () => false);
  expect(verdict).toBe('valid');
});

test('the first 100 plain seeds exercise progress.with-quorum', async () => {
  const runs = Array.from({ length: 100 }, (_, at) => optionsOfPlainSeed(at + 1));
  const outages = runs.filter(({ nemeses }) => nemeses.join() === 'kill_tikv_1node_5min');
  let examined = 0;
  for (const options of outages.slice(0, 2)) {
    const { checks } = await runPhasesOnNode(assemble(options, UNWATCHED, drain));
    examined += checks.find(({ name }) => name === 'progress.with-quorum')?.examined ?? 0;
  }
  expect(examined).toBeGreaterThan(0);
});
