import { expect, test } from 'vitest';
import type { FaultRecord } from '../../nemesis/fault.ts';
import type { Op } from '../history.ts';
import { ClientQuotaView } from './client-view.ts';

const TIME = '[2026/12/18 04:23:02.386 +00:00]';
const TIKV_LINE = `${TIME} [INFO] [peer.rs:357] ["create peer"]`;
const TYPED_PANIC = `${TIME} [ERROR] [sort_util.go:52] ["executor panicked"] [error="[executor:8175]Your query has been cancelled due to exceeding the allowed memory limit"]`;
const BARE_PANIC = `${TIME} [ERROR] [coprocessor.go:660] ["copIteratorWork meet panic"] [r="Out Of Memory Quota![conn_id=25]"]`;

const probe = (value: object, error?: string): Partial<Op> => ({
  f: 'probe',
  value: { kind: 'sort', quota: 4096, ...value },
  ...(error === undefined ? { outcome: 'ok' } : { error }),
});
const CANCELLED = probe({ transaction: 'open' }, '8175 Your query has been cancelled');
const LOST = probe({}, '2013 Lost connection');

function conclude(
  ops: readonly Partial<Op>[],
  log: readonly string[] = [],
  faults: FaultRecord[] = [],
) {
  const view = new ClientQuotaView();
  const defaults = { process: 0, f: 'verify', outcome: 'fail', value: null } as const;
  for (const [index, op] of ops.entries()) {
    view.observe({ ...defaults, index, invokedAtUs: index, completedAtUs: index + 1, ...op });
  }
  for (const line of log) view.observeLog(0, 'db-0', line);
  const checks = Object.fromEntries(view.conclude(faults).map((check) => [check.name, check]));
  return { checks, outcomes: view.breaches.map(({ outcome }) => outcome) };
}

test('spills and typed cancellations are counted, and are valid', () => {
  const ops = [probe({ diskBytes: 9 }), probe({ diskBytes: 0 }), probe({}), CANCELLED];
  const { checks, outcomes } = conclude(ops, [TYPED_PANIC]);
  expect(outcomes).toEqual(['spilled', 'cancelled']);
  expect(checks).toMatchObject({
    'quota.no-panic': {
      verdict: 'valid',
      examined: 2,
      note: expect.stringContaining("and TiDB's log"),
    },
    'quota.clean-cancel': { verdict: 'valid', examined: 1 },
  });
});

test('the checks that need the memory trackers are named as not exercised', () => {
  const idle = Object.values(conclude([CANCELLED]).checks).filter(({ examined }) => examined === 0);
  expect(idle.map(({ name }) => name)).toEqual([
    'quota.order',
    'quota.overshoot',
    'quota.no-leak',
    'quota.audit',
    'quota.no-needless-cancel',
    'quota.tmp-storage',
    'quota.server-limit',
  ]);
});

test.each([
  ['the error of any operation', [{ error: '1105 Out Of Memory Quota![conn_id=7]' }], [TIKV_LINE]],
  ['a runtime error under a quota', [probe({}, '1105 runtime error: index out of range')], []],
  ["TiDB's log alone", [], [BARE_PANIC]],
])('a panic is found from %s', (_, ops, log) => {
  expect(conclude(ops, log).checks['quota.no-panic']?.verdict).toBe('invalid');
});

test("a line of TiKV does not count as TiDB's log", () => {
  const { checks } = conclude([CANCELLED], [TIKV_LINE]);
  expect(checks['quota.no-panic']?.note).toContain("TiDB's log was not available");
});

test('a cancellation that ends the transaction is invalid', () => {
  const { checks } = conclude([probe({ transaction: 'ended' }, '8175 Your query')]);
  expect(checks['quota.clean-cancel']).toMatchObject({ verdict: 'invalid', ops: [0] });
});

test('lost connections under a quota are inconclusive, unless a fault explains them', () => {
  const kill = { atUs: 0, untilUs: 5 } as FaultRecord;
  expect(conclude([LOST, LOST]).checks['quota.no-panic']?.verdict).toBe('unknown');
  expect(conclude([LOST, LOST], [], [kill]).checks['quota.no-panic']?.verdict).toBe('valid');
});
