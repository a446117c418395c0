import { describe, expect, test } from 'vitest';
import { Persistence } from './persistence.ts';

describe('an entry counts as on disk', () => {
  test('if it was handed out in a Ready that is done, or earlier', () => {
    const persistence = new Persistence(5);
    persistence.hand(1, 7, 2);
    persistence.hand(2, 9, 3);
    persistence.hand(3, 12, 3);
    expect(persistence.persisted).toBe(5);
    expect(persistence.done(2)).toBe(3);
    expect([persistence.persisted, persistence.handed, persistence.isBehind]).toEqual([
      9,
      12,
      true,
    ]);
    expect(persistence.done(2)).toBe(0);
    expect(persistence.done(3)).toBe(3);
    expect([persistence.persisted, persistence.isBehind]).toEqual([12, false]);
  });

  test('unless it has been replaced in the meantime, even by the same entry', () => {
    const persistence = new Persistence(4);
    persistence.hand(1, 5, 2);
    persistence.truncatedFrom(5);
    persistence.hand(2, 5, 3);
    persistence.truncatedFrom(5);
    persistence.hand(3, 5, 4);
    persistence.done(1);
    expect(persistence.persisted).toBe(4);
    persistence.done(2);
    expect(persistence.persisted).toBe(4);
    persistence.done(3);
    expect(persistence.persisted).toBe(5);
  });

  test('unless it has been truncated', () => {
    const persistence = new Persistence(9);
    persistence.truncatedFrom(6);
    expect([persistence.persisted, persistence.handed]).toEqual([5, 5]);
  });

  test('after a snapshot, if it was committed before, until the snapshot is written', () => {
    const persistence = new Persistence(9);
    persistence.hand(1, 15, 2);
    persistence.replacedBy(20, 7);
    expect([persistence.persisted, persistence.handed]).toEqual([7, 20]);
    persistence.hand(2, 22, 2);
    persistence.done(1);
    expect(persistence.persisted).toBe(7);
    persistence.done(2);
    expect(persistence.persisted).toBe(22);
  });
});
