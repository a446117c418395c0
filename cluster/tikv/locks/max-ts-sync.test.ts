import { expect, test } from 'vitest';
import { NO_BUGS } from '../../shared/bugs.ts';
import { SimWorld, sleep, type Wait } from '../../sim/index.ts';
import { ConcurrencyManager } from './concurrency-manager.ts';
import { MaxTsSync } from './max-ts-sync.ts';

const ANSWER_US = 1000;

/** An oracle that responds after a millisecond with 100, 200, …; 0 in the list is an outage. */
function makeSync(responses: readonly number[]) {
  const world = new SimWorld('1', { minUs: 80, tailUs: 20 });
  const process = world.start(1, 'tikv-0');
  const concurrency = new ConcurrencyManager(NO_BUGS);
  let requests = 0;
  function* timestamp(): Wait<number | undefined> {
    const response = responses[requests++] ?? 0;
    yield* sleep(process, ANSWER_US);
    if (response === 0) return undefined;
    return response;
  }
  const sync = new MaxTsSync(process, timestamp, concurrency, NO_BUGS);
  const pass = (us: number): unknown => world.scheduler.runUntil(world.nowUs + us);
  return { sync, concurrency, pass, requests: () => requests };
}

test('a new leader calculates nothing before it has a timestamp from PD', () => {
  const { sync, concurrency, pass } = makeSync([100]);
  expect(sync.isSynced(1)).toBe(false);
  sync.becameLeader(1);
  expect(sync.isSynced(1)).toBe(false);
  pass(ANSWER_US);
  expect([sync.isSynced(1), concurrency.maxTs]).toEqual([true, 100]);
});

test('a timestamp requested before the leadership began does not count', () => {
  const { sync, concurrency, pass, requests } = makeSync([100, 200]);
  sync.becameLeader(1);
  pass(ANSWER_US / 2);
  sync.becameLeader(2);
  sync.lostLeadership(1);
  sync.becameLeader(1);
  pass(ANSWER_US / 2);
  expect([sync.isSynced(1), sync.isSynced(2)]).toEqual([false, false]);
  pass(ANSWER_US);
  expect([sync.isSynced(1), sync.isSynced(2)]).toEqual([true, true]);
  expect([concurrency.maxTs, requests()]).toEqual([200, 2]);
});

test('the sync is retried during a PD outage', () => {
  const { sync, pass, requests } = makeSync([0, 0, 300]);
  sync.becameLeader(1);
  pass(150_000);
  expect([sync.isSynced(1), requests()]).toEqual([false, 2]);
  pass(150_000);
  expect([sync.isSynced(1), requests()]).toEqual([true, 3]);
});

test('losing leadership resets the sync', () => {
  const { sync, pass } = makeSync([100, 200]);
  sync.becameLeader(1);
  pass(ANSWER_US);
  sync.lostLeadership(1);
  expect(sync.isSynced(1)).toBe(false);
  sync.becameLeader(1);
  expect(sync.isSynced(1)).toBe(false);
  pass(ANSWER_US);
  expect(sync.isSynced(1)).toBe(true);
});
