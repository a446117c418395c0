import fc from 'fast-check';
import { expect, test } from 'vitest';
import { OpFeed } from '../recorded/checker.ts';
import { Scalars } from '../recorded/scalars.ts';
import { WORKLOADS } from '../workload/workloads.ts';

interface Event {
  readonly f: string;
  readonly value: unknown;
  readonly from: number;
  readonly until: number;
}

/** Names of the anomalies that a workload's checker finds. */
function found(workload: 'list-append' | 'kv', events: readonly Event[]): string[] {
  const scalars = new Scalars();
  const checker = WORKLOADS[workload](scalars);
  const feed = new OpFeed(checker, scalars);
  const inOrder = [...events].sort((one, other) => one.until - other.until);
  for (const [index, { f, value, from, until }] of inOrder.entries()) {
    const times = { invokedAtUs: from, completedAtUs: until };
    feed.observe({ index, process: index, f, value, outcome: 'ok', ...times });
  }
  return checker.conclude(true).anomalies.map(({ name }) => name);
}

const ELEMENTS = [1, 2, 3];
const time = fc.record({ from: fc.nat(12), length: fc.integer({ min: 1, max: 6 }) });
const read = fc.record({ time, length: fc.nat(ELEMENTS.length) });

test('a list has a stale key if and only if it is not linearizable', () => {
  const counts = { stale: 0, fine: 0 };
  const histories = fc.record({
    appends: fc.tuple(time, time, time),
    reads: fc.array(read, { maxLength: 3 }),
  });
  fc.assert(
    fc.property(histories, ({ appends, reads }) => {
      const all = [...reads, { time: { from: 20, length: 1 }, length: ELEMENTS.length }];
      const times = ({ from, length }: { from: number; length: number }) => ({
        from,
        until: from + length,
      });
      const seen = all.map((each) => ({
        ...times(each.time),
        list: ELEMENTS.slice(0, each.length),
      }));
      const asTexts = [
        ...appends.map((at, i) => ({ ...times(at), f: 'append', value: String(ELEMENTS[i]) })),
        ...seen.map(({ list, ...at }) => ({ ...at, f: 'get', value: list.join('') })),
      ];
      const asLists = [
        ...appends.map((at, i) => ({
          ...times(at),
          f: 'txn',
          value: [['append', 'x', ELEMENTS[i]]],
        })),
        ...seen.map(({ list, ...at }) => ({ ...at, f: 'txn', value: [['r', 'x', list]] })),
      ];
      const isLinearizable = found('kv', asTexts).length === 0;
      counts[isLinearizable ? 'fine' : 'stale']++;
      expect(found('list-append', asLists).includes('stale-key')).toBe(!isLinearizable);
    }),
    { seed: 1, numRuns: 500 },
  );
  expect(Math.min(counts.stale, counts.fine)).toBeGreaterThan(30);
});
