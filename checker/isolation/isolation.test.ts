import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Op } from '../history.ts';
import { OpFeed } from '../recorded/checker.ts';
import { Scalars } from '../recorded/scalars.ts';
import { WORKLOADS } from '../workload/workloads.ts';
import { searchAll } from './index.ts';
import { canBeReplayed } from './replay.ts';
import { Transactions } from './transactions.ts';
import { positionValues } from './version-order.ts';

type Access = readonly [f: string, key: number, value: unknown];

/** A transaction that takes effect as a whole at `at`, or never. */
interface Planned {
  readonly at: number;
  readonly before: number;
  readonly after: number;
  readonly outcome: Op['outcome'];
  readonly applied: boolean;
  /** Key, and whether it is written. */
  readonly accesses: readonly (readonly [key: number, writes: boolean])[];
}

const planned: fc.Arbitrary<Planned> = fc
  .record({
    at: fc.nat(1000),
    before: fc.nat(60),
    after: fc.nat(60),
    outcome: fc.constantFrom<Op['outcome']>('ok', 'ok', 'ok', 'ok', 'fail', 'info'),
    luck: fc.boolean(),
    accesses: fc.array(fc.tuple(fc.nat(2), fc.boolean()), { minLength: 1, maxLength: 4 }),
  })
  .map(({ luck, ...rest }) => ({
    ...rest,
    applied: rest.outcome === 'ok' || (rest.outcome === 'info' && luck),
  }));

/** The history that clients of a perfect database record. */
function historyOf(plan: readonly Planned[], appends: boolean): Op[] {
  const state = new Map<number, number[]>();
  const ops = [...plan]
    .sort((one, other) => one.at - other.at)
    .map((txn, process) => {
      const mine = new Map([...state].map(([key, values]) => [key, [...values]]));
      const value = txn.accesses.map(([key, writes], i): Access => {
        const values = mine.get(key) ?? [];
        mine.set(key, values);
        if (!writes) return ['r', key, appends ? [...values] : (values.at(-1) ?? null)];
        const written = process * 10 + i;
        values.push(written);
        return [appends ? 'append' : 'w', key, written];
      });
      if (txn.applied) for (const [key, values] of mine) state.set(key, values);
      const { outcome, at, before, after } = txn;
      const times = { invokedAtUs: at - before, completedAtUs: at + after };
      return { process, f: 'txn', outcome, value, ...times };
    });
  ops.sort((one, other) => one.completedAtUs - other.completedAtUs);
  return ops.map((op, index) => ({ index, ...op }));
}

/** One of the reads returns other values, or one that failed is taken for a success. */
function distorted(ops: readonly Op[], at: number, length: number): Op[] {
  const { value, ...op } = ops[at % ops.length] as Op;
  const accesses = (value as Access[]).map(([f, key, read]): Access => {
    return [f, key, f === 'r' ? (read as number[]).slice(0, length) : read];
  });
  return ops.with(at % ops.length, { ...op, outcome: 'ok', value: accesses });
}

test('a replayable list history has no anomaly, and a correct one is replayable', () => {
  let refused = 0;
  const cases = fc.tuple(fc.array(planned, { minLength: 2, maxLength: 12 }), fc.nat(), fc.nat(5));
  fc.assert(
    fc.property(cases, ([plan, at, length]) => {
      const sound = historyOf(plan, true);
      for (const ops of [sound, distorted(sound, at, length)]) {
        const scalars = new Scalars();
        const data = new Transactions('lists', scalars);
        const feed = new OpFeed(data, scalars);
        for (const op of ops) feed.observe(op);
        const positions = positionValues(data);
        const isReplayed = canBeReplayed(data, positions);
        if (ops === sound) expect(isReplayed).toBe(true);
        else if (isReplayed) expect(searchAll(data, positions, true)).toEqual([]);
        else refused++;
      }
    }),
    { seed: 1, numRuns: 1000 },
  );
  expect(refused).toBeGreaterThan(100);
});

test.each(['list-append', 'rw-register'] as const)(
  'a history of %s in which each transaction is atomic has no anomaly',
  (workload) => {
    fc.assert(
      fc.property(fc.array(planned, { minLength: 1, maxLength: 30 }), (plan) => {
        const scalars = new Scalars();
        const checker = WORKLOADS[workload](scalars);
        const feed = new OpFeed(checker, scalars);
        for (const op of historyOf(plan, workload === 'list-append')) feed.observe(op);
        expect(checker.conclude(true).anomalies).toEqual([]);
      }),
      { seed: 1, numRuns: 500 },
    );
  },
);
