import { expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import type { SequenceEvent } from '../../reports/model/sequence.ts';
import type { Evidence } from '../../rules/evidence.ts';
import { fault } from '../../testing/faults/fault-record.ts';
import { faultNotes } from './fault-notes.ts';

const EVIDENCE: Evidence = {
  kind: 'cause',
  component: 'region',
  expected: 'a lock',
  observed: 'none',
  region: 7,
};

const EVENTS: SequenceEvent[] = [
  { kind: 'lock', lane: 'tikv-0', atUs: 100 * SECOND_US, text: 'T1 holds the lock' },
  { kind: 'leader', lane: 'tikv-1', atUs: 800 * SECOND_US, text: 'became leader' },
  { kind: 'violation', lane: 'tikv-3', atUs: 900 * SECOND_US, text: 'no lock' },
];

const move = (region: number) => ({
  ...fault('region_operation', 'pd-1', 899, 900),
  effect: `admin-move-peer of region ${region}`,
});

test.each([
  ['a partition during one of its events', fault('partition', 'tikv-0', 90, 110), 'tikv-0'],
  ['a peer move of its region', move(7), 'PD'],
  ['a scheduler under which its leader changed', fault('scheduler', 'shuffle', 799, 801), 'PD'],
  [
    'the scale-out that added its store',
    { ...fault('scale_out', 'tikv', 880, 940), effect: 'added tikv-4, tikv-3' },
    'tikv-3',
  ],
])('a diagram shows %s, where it acted', (_, record, lane) => {
  expect(faultNotes([record], EVENTS, EVIDENCE)).toMatchObject({ related: [{ lane }], folded: [] });
});

test.each([
  ['a kill of a node that takes no part', fault('kill', 'tikv-2', 90, 900)],
  ['a kill of one of its nodes, minutes from its events', fault('kill', 'tikv-0', 400, 410)],
  ['a peer move of another region', move(71)],
  ['a scheduler that left its region alone', fault('scheduler', 'shuffle', 500, 501)],
  ['a skew, if its rule does not depend on a clock', fault('skew', 'tikv-3', 890, 910)],
])('a diagram folds %s', (_, record) => {
  expect(faultNotes([record], EVENTS, EVIDENCE)).toMatchObject({
    related: [],
    folded: [{ kind: 'fault' }],
  });
});

test('a diagram of operations shows the faults during them, and restarts between them', () => {
  const operations = [10, 60].map((second): SequenceEvent => {
    const atUs = second * SECOND_US;
    return { kind: 'operation', lane: 'client 0', to: 'database', atUs, text: 'read' };
  });
  const faults = [
    fault('skew', 'tikv-0', 5, 70),
    fault('partition', 'tikv-1', 9, 11),
    fault('partition', 'tikv-2', 20, 30),
    fault('kill', 'tikv-3', 20, 30),
  ];
  const { related } = faultNotes(faults, operations, EVIDENCE);
  expect(related.map(({ lane }) => lane)).toEqual(['tikv-1', 'tikv-3']);
});
