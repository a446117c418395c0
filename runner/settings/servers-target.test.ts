import { expect, test } from 'vitest';
import { KNOWN_DEFECTS } from '../../checker/contract/finding.ts';
import { LOCAL, SERVERS } from './servers-target.ts';
import { absentDefects, defectsToAvoid, targetOf } from './target.ts';

test('a client of real servers returns to its first node 5 s after a failover', () => {
  expect(SERVERS.context.failbackUs).toBe(5_000_000);
});

test('an eighth of the clients of real servers may scan at once, but at least two', () => {
  expect([3, 32].map(SERVERS.context.maxScans)).toEqual([2, 4]);
});

test.each([
  ['v6.1.7', ['corrupting upsert']],
  ['v7.5.0', ['corrupting upsert', 'missed duplicate', 'incomplete index', 'reversed ranges']],
  [
    'v8.5.3',
    ['corrupting upsert', 'stale plan', 'missed duplicate', 'incomplete index', 'reversed ranges'],
  ],
  ['v9.0.0', ['corrupting upsert', 'missed duplicate', 'incomplete index', 'reversed ranges']],
])('a run that expects the known defects avoids those that %s has', (version, defects) => {
  expect(defectsToAvoid(LOCAL, version, { expectedFindings: [KNOWN_DEFECTS] })).toEqual(defects);
  expect(defectsToAvoid(LOCAL, version, { base: 'v8.5.3' })).toEqual(defects);
});

test('only real servers avoid defects, and only if the known ones are expected', () => {
  expect(defectsToAvoid(LOCAL, 'v8.5.3', {})).toEqual([]);
  expect(defectsToAvoid(targetOf({}), 'v8.5.0', { expectedFindings: [KNOWN_DEFECTS] })).toEqual([]);
});

test('a defect is absent before the release that brought it, and after its fix', () => {
  expect(absentDefects(LOCAL, 'v7.1.6')).toEqual(['stale plan', 'reversed ranges']);
  expect(absentDefects(LOCAL, 'v8.5.5')).toEqual([]);
  expect(absentDefects(LOCAL, 'v9.0.0')).toEqual(['stale plan']);
});
