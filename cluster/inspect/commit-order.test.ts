import { expect, test } from 'vitest';
import { CommitOrder } from './commit-order.ts';

/** Transactions with start and commit timestamp, and the newest one issued when COMMIT was sent. */
function misorderOf(...all: readonly (readonly [start: number, commit: number, issued: number])[]) {
  const commits = new Map(all.map(([start, commit]) => [start, commit]));
  const order = new CommitOrder(
    () => 0,
    (startTs) => commits.get(startTs),
  );
  for (const [start, , issued] of all) order.add(start, start, issued);
  return order.conclude();
}

test('a commit_ts is above all timestamps issued before the commit was requested', () => {
  expect(misorderOf([1, 20, 19], [2, 21, 20])).toBeUndefined();
  expect(misorderOf([1, 20, 19], [2, 15, 20])).toEqual({
    startTs: 2,
    askedUs: 2,
    commitTs: 15,
    issuedTs: 20,
  });
});

test('an out-of-order commit is remembered after many others', () => {
  const many = Array.from({ length: 40_000 }, (_, i) => [i + 10, i + 12, i + 11] as const);
  expect(misorderOf([1, 5, 5], ...many)).toMatchObject({ startTs: 1 });
  expect(misorderOf(...many)).toBeUndefined();
});

test('a commit is still compared if a poll came before its commit_ts was recorded', () => {
  const commits = new Map<number, number>();
  const order = new CommitOrder(
    () => 0,
    (startTs) => commits.get(startTs),
  );
  order.add(1, 1, 20);
  expect(order.conclude()).toBeUndefined();
  commits.set(1, 15);
  expect(order.conclude()).toMatchObject({ startTs: 1, commitTs: 15 });
});
