import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { SECOND_US } from '../base/time-units.ts';
import { compose } from '../checker/checker.ts';
import { UNWATCHED } from '../runner/phases/input-and-result.ts';
import { runPhases } from '../runner/phases/run-phases.ts';
import { resolveOptions } from '../runner/settings/options.ts';
import type { Settings } from '../runner/settings/settings.ts';
import { assemble } from '../runner/simulation/assemble.ts';
import type { StoreRequest } from './inspect/traffic.ts';

/** A nonclustered table has a hidden row id, and this many accounts are imported quickly. */
const SETTINGS: Settings = {
  accounts: 10_000,
  primaryKey: 'nonclustered',
  concurrency: 4,
  nemeses: ['leader-shuffle'],
  intervalUs: SECOND_US / 2,
  runTimeUs: 4 * SECOND_US,
};

/** Runs the ledger, and counts the response columns of each shared origin. */
async function runLedger(fastPath: boolean) {
  const options = resolveOptions('ledger', SETTINGS, () => '1');
  const input = assemble({ ...options, fastPath }, UNWATCHED, async () => setImmediate());
  const sharedColumns = { import: 0, 'flat-copy': 0, aggregation: 0 };
  const requests: StoreRequest[] = [];
  const ignored = { messagesFromUs: Infinity, statement() {}, pdCall() {}, message() {} };
  input.cluster.watchTraffic({ ...ignored, storeRequest: (request) => requests.push(request) });
  const { hash, checks } = await runPhases(input);
  for (const body of requests.map(({ response }) => response?.reply.body)) {
    if (body?.kind !== 'cop') continue;
    for (const { shared } of body.columns) if (shared !== undefined) sharedColumns[shared.origin]++;
  }
  return { hash, verdict: compose(checks).verdict, sharedColumns };
}

test('a ledger run has the same trace hash with and without the fast path', async () => {
  const fast = await runLedger(true);
  const plain = await runLedger(false);
  expect(fast.sharedColumns['flat-copy']).toBeGreaterThan(2);
  expect(fast.sharedColumns.aggregation).toBeGreaterThan(2);
  expect(plain.sharedColumns).toMatchObject({ 'flat-copy': 0, aggregation: 0 });
  expect([fast.verdict, plain.verdict]).toEqual(['valid', 'valid']);
  expect(fast.hash).toBe(plain.hash);
});
