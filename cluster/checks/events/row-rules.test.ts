import { describe, expect, test } from 'vitest';
import { throwingAssertions } from '../../../testing/txn/assertions.ts';
import { type Modify, PutWrite } from '../../mvcc/engine.ts';
import {
  type Lock,
  WRITE_LOCK,
  WRITE_PUT,
  WRITE_ROLLBACK,
  type WriteType,
} from '../../mvcc/records.ts';
import { keySpace, makeKey } from '../../shared/key.ts';
import { RowRules } from './row-rules.ts';

const SPACE = keySpace({ tableId: 1, indexId: 0, name: 'bank', keyKinds: [], valueKinds: [] });
const KEY = makeKey(SPACE, []);

function lock(startTs: number, rest: Partial<Lock> = {}): Modify {
  const plain = { type: 'put', ttlMs: 1, forUpdateTs: 0, minCommitTs: 0, txnSize: 1 } as const;
  return {
    kind: 'put-lock',
    lock: { ...plain, key: KEY, primary: KEY, startTs, value: null, ...rest },
  };
}

function record(
  type: WriteType,
  startTs: number,
  commitTs: number,
  isProtected = false,
  key = KEY,
): Modify {
  const flags = { overlappedRollback: false, protectedRollback: isProtected };
  return new PutWrite(key, { type, startTs, commitTs, ...flags }, null);
}

const RELEASE: Modify = { kind: 'delete-lock', key: KEY };

/** Commands on one row, in the order of its log. */
function checked(...commands: readonly (readonly Modify[])[]): () => void {
  return () => {
    const rules = new RowRules(throwingAssertions());
    for (const modifies of commands) rules.applied(modifies);
  };
}

test('sequential transactions violate no invariant', () => {
  const first = [[lock(1, { type: 'lock' })], [record(WRITE_LOCK, 1, 3), RELEASE]];
  const second = [[lock(4)], [record(WRITE_ROLLBACK, 4, 4, true), RELEASE], [lock(5)]];
  expect(checked(...first, ...second)).not.toThrow();
});

describe('it is detected at once', () => {
  test.each<[sentence: string, commands: readonly (readonly Modify[])[], cause: RegExp]>([
    [
      'that a lock replaces another',
      [[lock(1)], [lock(2)]],
      /2 overwrote the lock of transaction 1 on bank\(\)$/,
    ],
    [
      'that a transaction locks a row after its rollback',
      [[record(WRITE_ROLLBACK, 4, 4, true)], [lock(4)]],
      /^txn\.lock\.rollback: transaction 4 had been rolled back, but acquired a lock again on bank\(\)$/,
    ],
    [
      'that a protected rollback is collapsed',
      [[record(WRITE_ROLLBACK, 4, 4, true)], [{ kind: 'delete-write', key: KEY, commitTs: 4 }]],
      /on bank\(\) was deleted$/,
    ],
    [
      'that a commit is below min_commit_ts',
      [[lock(1, { minCommitTs: 9 })], [record(WRITE_PUT, 1, 8), RELEASE]],
      /1 has a commit_ts that is .* the min_commit_ts of its lock/,
    ],
    [
      'that a commit overwrites a rollback that its lock recorded',
      [[lock(1, { rollbackTs: [8] })], [record(WRITE_PUT, 1, 8), RELEASE]],
      /protected rollback .* was overwritten by a commit/,
    ],
  ])('%s', (_, commands, cause) => {
    expect(checked(...commands)).toThrow(cause);
  });

  test('that a lock-only key leaves no record', () => {
    const other = makeKey(keySpace({ ...SPACE, tableId: 2, name: 'other' }), []);
    const elsewhere = record(WRITE_PUT, 1, 3, false, other);
    expect(checked([lock(1, { type: 'lock' })], [elsewhere, RELEASE])).toThrow(
      /left no write record on/,
    );
  });
});

test('a rollback record may be deleted once GC has reached its transaction', () => {
  const rules = new RowRules(throwingAssertions());
  const deletion: Modify = { kind: 'delete-write', key: KEY, commitTs: 4 };
  rules.applied([record(WRITE_ROLLBACK, 4, 4, true)]);
  expect(() => rules.applied([deletion], 4)).not.toThrow();
  expect(() => rules.applied([deletion], 3)).toThrow(/was deleted$/);
});
