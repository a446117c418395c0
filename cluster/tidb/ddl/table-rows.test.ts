import { expect, test, vi } from 'vitest';
import { SqlError } from '../../shared/errors.ts';
import type { KeySpace } from '../../shared/key.ts';
import type { Transaction } from '../transaction.ts';
import { eachChunk } from './table-rows.ts';

test('a scan of ANALYZE or DDL that fails is closed, so that its workers end', () => {
  const timeout = new SqlError(9002, 'TiKV server timeout');
  const close = vi.fn();
  const next = (): never => {
    throw timeout;
  };
  const txn = { startTs: 1, scan: () => ({ next, close }) } as unknown as Transaction;
  const chunks = eachChunk(txn, { prefix: 't' } as KeySpace, [0], () => {});
  expect(() => chunks.next()).toThrow(timeout);
  expect(close).toHaveBeenCalledOnce();
});
