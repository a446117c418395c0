import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import type { Op } from '../../checker/history.ts';
import { Waits } from '../../checker/recovery/waits.ts';
import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import { describeOutages, explainOutages } from './outages.ts';

const KILL: FaultRecord = {
  atUs: 10 * SECOND_US,
  untilUs: 15 * SECOND_US,
  nemesis: 'random_kill',
  fault: 'kill',
  target: 'db-0',
  hit: 'db-0',
  tookEffect: true,
  crowdedOut: false,
  healed: true,
  effect: '',
  note: '',
};

function outage(node: string, from: number, why = 'connect ECONNREFUSED') {
  return { node, fromUs: from * SECOND_US, untilUs: (from + 4) * SECOND_US, why };
}

function explained(...seen: ReturnType<typeof outage>[]): (string | undefined)[] {
  return explainOutages(seen, [KILL], new Waits()).map(({ fault }) => fault);
}

test('an outage is attributed to the fault that was active on its server', () => {
  expect(explained(outage('db-0', 10), outage('db-0', 30))).toEqual(['kill db-0', undefined]);
});

test('a fault on another server explains a timeout, but not a refused connection', () => {
  const silent = outage('db-1', 11, 'gave up waiting for an answer');
  expect(explained(silent, outage('db-1', 12))).toEqual(['kill db-0', undefined]);
});

test.each([
  ['pd-0', 'tidb-0', true],
  ['tidb-0', 'pd-0', false],
])('a kill of %s explains a timeout of %s: %s', (hit, node, isExplained) => {
  const [seen] = explainOutages([outage(node, 11, 'timeout')], [{ ...KILL, hit }], new Waits());
  expect(seen?.fault !== undefined).toBe(isExplained);
});

test.each(['scheduler', 'skew'])('a %s explains no outage', (fault) => {
  const [seen] = explainOutages([outage('db-0', 11, 'timeout')], [{ ...KILL, fault }], new Waits());
  expect(seen).not.toHaveProperty('fault');
});

test('clients wait from their first failure to the next success', () => {
  const waits = new Waits();
  const add = (outcome: Op['outcome'], from: number, until: number): void =>
    waits.add({
      index: 0,
      process: 0,
      f: 'transfer',
      value: null,
      outcome,
      invokedAtUs: from * SECOND_US,
      completedAtUs: until * SECOND_US,
    });
  add('ok', 1, 2);
  add('fail', 10, 11);
  add('info', 12, 13);
  add('ok', 14, 16);
  add('ok', 17, 18);
  const [{ waitedUs } = { waitedUs: 0 }] = explainOutages([outage('db-0', 10)], [], waits);
  expect(waitedUs).toBe(6 * SECOND_US);
});

test('the summary of a run says whether its outages were planned', () => {
  const all = explainOutages([outage('db-0', 10), outage('db-0', 30)], [KILL], new Waits());
  expect(describeOutages(all)).toBe('1 outage that no planned fault explains');
  expect(describeOutages(all.slice(0, 1))).toBe('all outages were caused by planned faults');
  expect(describeOutages([])).toBe('no server had an outage');
});
