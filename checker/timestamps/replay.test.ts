import fc from 'fast-check';
import { expect, test } from 'vitest';
import { render } from '../../rules/render.ts';
import { read, write } from './accesses.ts';
import { TimestampReplay } from './replay.ts';
import type { KeyAccess, KeyModel, TimedTransaction, Visibility } from './transaction.ts';

const REGISTERS: KeyModel = { holds: 'register', initial: () => null, nameOf: String };
const LISTS: KeyModel = { ...REGISTERS, holds: 'list' };

/** Its number is its start_ts, and it overlaps all others. */
function txn(
  start: number,
  end: number | TimedTransaction['outcome'],
  ...accesses: KeyAccess[]
): TimedTransaction {
  return {
    index: start,
    process: start,
    f: 'txn',
    outcome: typeof end === 'number' ? 'ok' : end,
    invokedAt: 0,
    completedAt: 1,
    startTs: BigInt(start),
    commitTs: typeof end === 'number' ? BigInt(end) : undefined,
    isOptimistic: false,
    accesses,
  };
}

function reader(start: number, key: string, value: number | number[] | null): TimedTransaction {
  return txn(start, 'ok', read('snapshot', key, value));
}

function replayOf(transactions: readonly TimedTransaction[], model = REGISTERS): TimestampReplay {
  const replay = new TimestampReplay(model);
  for (const transaction of transactions) replay.add(transaction);
  replay.completeUntil(Number.POSITIVE_INFINITY);
  return replay;
}

function textOf({ found }: TimestampReplay): string {
  return [...found.values()].map(({ first }) => render(first.message)).join('\n');
}

function check(...transactions: TimedTransaction[]): string {
  return textOf(replayOf(transactions));
}

test('a snapshot has the commits up to and including its start_ts, and no others', () => {
  const writer = txn(1, 5, write('x', 1));
  expect(check(reader(5, 'x', 1), reader(4, 'x', null), writer)).toBe('');
  expect(check(reader(5, 'x', null), writer)).toBe(
    'txn #5, reading at start_ts 5, missed the write of txn #1 to x, which committed before, at 5',
  );
  expect(check(reader(4, 'x', 1), writer)).toContain('saw the write of txn #1');
});

test('a read of a failed write names that write', () => {
  expect(check(txn(1, 'fail', write('x', 1)), reader(4, 'x', 1))).toContain(
    '#1 to x, which failed',
  );
});

test('a transaction reads its own write, and others read only its last', () => {
  expect(check(txn(1, 2, write('x', 1), read('snapshot', 'x', null)))).toContain('its own write');
  expect(check(txn(1, 2, write('x', 1), write('x', 2)), reader(3, 'x', 1))).toContain('missed');
});

test.each<[Visibility, number[]]>([
  ['snapshot', [2]],
  ['locked', [4]],
  ['either', [2, 4]],
  ['statement', [2, 3, 4]],
])('a %s read during the writes 3 and 4 may return %j', (kind, allowed) => {
  const values = [1, 2, 3, 4, 5];
  const writers = values.map((value) => txn(value, 10 * value, write('x', value)));
  const passes = (value: number): boolean =>
    check(...writers, txn(25, 45, read(kind, 'x', value))) === '';
  expect(values.filter(passes)).toEqual(allowed);
});

test('only a pessimistic transaction may overwrite a commit above its start_ts', () => {
  const [first, second] = [txn(1, 3, write('x', 1)), txn(2, 4, write('x', 2))];
  expect(check(first, second)).toBe('');
  expect(check(first, { ...second, isOptimistic: true })).toContain('although txn #1 wrote it');
});

test('timestamps follow real time', () => {
  const later = { invokedAt: 2, completedAt: 3 };
  expect(check(txn(1, 5), { ...txn(5, 'ok'), ...later })).toBe('');
  expect(check(txn(1, 5), { ...txn(4, 'ok'), ...later })).toContain('the later commit_ts 5');
  expect(check(txn(5, 5))).toContain('not above its start_ts');
});

test('an unknown commit takes effect for all keys and readers at once, or never', () => {
  const unknown = txn(1, 'info', write('x', 1), write('y', 1));
  expect(check(unknown, reader(3, 'x', null), reader(4, 'y', 1))).toBe('');
  expect(check(unknown, reader(4, 'x', null), reader(3, 'y', 1))).toBe(
    'txn #1 has two outcomes: txn #3 saw its write at 3, but txn #4 missed its write at 4',
  );
  const lists = replayOf([unknown, reader(3, 'x', [1]), reader(4, 'y', [])], LISTS);
  expect(textOf(lists)).toContain('two outcomes');
});

test('a success without a commit_ts is visible to the reads that begin after it', () => {
  const [writer, missing] = [txn(1, 'ok', write('x', 1)), reader(3, 'x', null)];
  expect(check(writer, missing)).toBe('');
  expect(check(writer, { ...missing, invokedAt: 2, completedAt: 3 })).toContain('acknowledged');
});

test.each(['fail', 'info'] as const)(
  'a transaction that ends as %s has its reads judged',
  (end) => {
    const values = [1, 2, 3];
    const writers = values.map((value) => txn(value, 10 * value, write('x', value)));
    const allowed = (kind: Visibility) =>
      [null, -999, ...values].filter(
        (value) => check(...writers, txn(25, end, read(kind, 'x', value))) === '',
      );
    expect(allowed('snapshot')).toEqual([2]);
    expect(allowed('locked')).toEqual([2, 3]);
  },
);

test('a commit with an upper bound may be visible below it, and must be from there on', () => {
  const writers = [1, 2].map((value) => ({
    ...txn(10 * value, 'ok', write('x', value)),
    maxCommitTs: BigInt(10 * value + 5),
  }));
  const allowedAt = (ts: number) =>
    [null, 1, 2].filter((value) => check(...writers, reader(ts, 'x', value)) === '');
  expect([9, 12, 15, 22, 25].map(allowedAt)).toEqual([[null], [null, 1], [1], [1, 2], [2]]);
});

test('a commit stays inexact until the stores settle it, which must be within its bound', () => {
  const writer = { ...txn(1, 'ok', write('x', 1)), maxCommitTs: 5n };
  const replay = replayOf([writer]);
  expect(replay.inexactCommits).toBe(1);
  replay.settle(writer, 'x', 4n);
  expect([replay.inexactCommits, textOf(replay)]).toEqual([0, '']);
  replay.settle(writer, 'x', 6n);
  expect(textOf(replay)).toContain('at 5 or before, but the stores hold its commit at 6');
});

test('a count of affected rows must fit a version that the row had during the transaction', () => {
  const writer = txn(1, 5, write('x', 1));
  const none: KeyAccess = { kind: 'count', key: 'x', value: 2, affectedRows: 0, found: ['absent'] };
  expect(check(writer, txn(4, 'fail', none))).toBe('');
  expect(check(writer, txn(5, 'fail', none))).toBe(
    'txn #5 got 0 affected rows for its write to x, which had another value',
  );
});

test('a write that has changed nothing does not hide the versions of others', () => {
  const update = (found: 'equal' | 'different'): KeyAccess[] => [
    { kind: 'count', key: 'x', value: 2, affectedRows: Number(found !== 'equal'), found: [found] },
    write('x', 2),
  ];
  const others = [txn(1, 2, write('x', 1)), txn(4, 5, write('x', 2)), txn(6, 7, write('x', 3))];
  const afterOthers = (...accesses: KeyAccess[]): string =>
    check(...others, txn(3, 'fail', ...accesses));
  expect(afterOthers(...update('equal'), ...update('different'))).toBe('');
  expect(afterOthers(...update('equal'), read('snapshot', 'x', 1))).toBe('');
  expect(afterOthers(...update('different'), ...update('different'))).toContain('value already');
});

test('a read is not judged while a writer that overlaps it is missing', () => {
  const replay = new TimestampReplay(REGISTERS);
  replay.add(reader(4, 'x', 1));
  replay.completeUntil(0);
  expect([textOf(replay), replay.unchecked]).toEqual(['', 1]);
});

test('a forgotten key is skipped, and a remembered one is still checked', () => {
  const replay = replayOf(Array.from({ length: 50_000 }, (_, i) => txn(1, 2, write(`k${i}`, 1))));
  replay.add(reader(3, 'k0', 1));
  replay.add(reader(4, 'k49999', null));
  replay.completeUntil(1);
  expect(replay.counts.skipped['history.timestamps.read']).toBe(1);
  expect(textOf(replay)).toMatch(/^txn #4/);
});

const STEP = fc.record({
  keys: fc.subarray(['x', 'y', 'z']),
  outcome: fc.constantFrom('ok', 'ok', 'fail', 'info'),
  flag: fc.boolean(),
  hasBound: fc.constantFrom(true, true, false),
  earlier: fc.nat(40),
  later: fc.nat(40),
});

test.each([REGISTERS, { ...REGISTERS, repeatsValues: true }, LISTS])(
  'a correct history is valid, whatever is delayed, unknown or forgotten: %j',
  (model) => {
    const property = fc.property(fc.array(STEP, { minLength: 60 }), (steps) => {
      const state = new Map<string, number[]>();
      const history = steps.map(({ keys, outcome, flag, hasBound, earlier, later }, i) => {
        const [ts, value] = [10 * (i + 1), model.repeatsValues ? later % 3 : i];
        const reads = [...state].map(([key, all]) =>
          read('snapshot', key, model === LISTS ? all : (all.at(-1) ?? null)),
        );
        if (outcome === 'ok' || (outcome === 'info' && flag))
          for (const key of keys) state.set(key, [...(state.get(key) ?? []), value]);
        const end = outcome === 'ok' && flag ? ts + 1 : outcome;
        const writes = keys.map((key) => write(key, value));
        return {
          ...txn(ts, end, ...reads, ...writes),
          maxCommitTs: end === 'ok' && hasBound ? BigInt(ts + 1 + later) : undefined,
          invokedAt: ts - earlier,
          completedAt: ts + 1 + later,
        };
      });
      history.sort((a, b) => a.completedAt - b.completedAt);
      const replay = new TimestampReplay(model, 2);
      for (const [i, transaction] of history.entries()) {
        replay.add(transaction);
        replay.completeUntil(Math.min(...history.slice(i + 1).map(({ invokedAt }) => invokedAt)));
      }
      expect([textOf(replay), replay.unchecked]).toEqual(['', 0]);
    });
    fc.assert(property, { seed: 1, numRuns: 200 });
  },
);
