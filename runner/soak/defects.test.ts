import { expect, test } from 'vitest';
import { NEMESES } from '../../nemesis/index.ts';
import { trial } from '../run/trial.ts';
import { optionsOfSeed } from './generate-run.ts';
import { ANY_RUNS } from './swarm-run-time.ts';

async function violatedBy(seed: string, bugs: readonly string[]): Promise<string[]> {
  const swarm = { pins: { bugs }, nemeses: NEMESES.map(({ name }) => name), runTime: ANY_RUNS };
  const options = optionsOfSeed(seed, { case: 'all', swarm, checkDeterminism: false });
  const { failures } = await trial(options, () => false);
  return failures.map(({ rule, check }) => rule || check);
}

test.each([
  ['gc.skipsMergedRange', '29', 'liveness.transactions'],
  ['txn.primaryNeverWritten', '12', 'txn.decision'],
  ['mem.emptiedNeverSpills', '17', 'quota.audit'],
  ['mem.hintIgnoredByWrites', '23', 'quota.audit'],
])('a plain soak finds %s with seed %s, which passes without it', async (bug, seed, rule) => {
  expect(await violatedBy(seed, [bug])).toEqual([rule]);
  expect(await violatedBy(seed, [])).toEqual([]);
});
