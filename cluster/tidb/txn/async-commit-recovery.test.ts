import { expect, test, vi } from 'vitest';
import { KvCluster, keyOf } from '../../../testing/txn/kv-cluster.ts';
import type { Lock } from '../../mvcc/records.ts';
import { AsyncCommitRecovery } from './async-commit-recovery.ts';

const SAFE_POINT = 5;

/** Each secondary key is in its own region, and reports its commit timestamp, or 0. */
function recover(outcomes: readonly number[]): number | undefined {
  const cluster = new KvCluster();
  const { client } = cluster;
  client.gc.safePoint = SAFE_POINT;
  const send = vi.spyOn(client.sender, 'send');
  for (const commitTs of outcomes) {
    const status = commitTs > 0 ? { kind: 'committed', commitTs } : { kind: 'rolled-back' };
    send.mockReturnValueOnce(returning({ status }));
  }
  vi.spyOn(client.sender, 'sendToAll').mockReturnValue(returning(undefined));
  vi.spyOn(client.sender, 'onRegions').mockImplementation(function* (keys, backoff, check) {
    for (const key of keys) yield* check(undefined as never, [key], backoff);
  });
  const secondaries = outcomes.map((_, at) => keyOf(`s${at}`));
  const primary: Partial<Lock> = { key: keyOf('p'), startTs: 2, minCommitTs: 3, secondaries };
  return cluster.run(new AsyncCommitRecovery(client, primary as Lock, 10).run());
}

function* returning(value: unknown): Generator<never, never> {
  yield* [];
  return value as never;
}

test.each([
  [4, 0],
  [0, 4],
])('outcomes %i and %i are a commit whose record GC has removed', (...outcomes) => {
  expect(recover(outcomes)).toBe(4);
});

test.each([
  [6, 0],
  [4, 5],
])('outcomes %i and %i are a torn transaction', (...outcomes) => {
  expect(() => recover(outcomes)).toThrow('commit TS mismatch');
});
