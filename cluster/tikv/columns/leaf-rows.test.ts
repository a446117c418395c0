import { expect, test } from 'vitest';
import { PutWrite } from '../../mvcc/engine.ts';
import { WRITE_LOCK } from '../../mvcc/records.ts';
import { Dictionary } from '../../shared/columns/dictionary.ts';
import { keySpace, makeKey } from '../../shared/key.ts';
import { LeafRows } from './leaf-rows.ts';

test('GC also works at the moment when an earlier cached GC result is evicted', () => {
  const space = keySpace({ tableId: 1, indexId: 0, name: 't', keyKinds: ['int'], valueKinds: [] });
  const rows = new LeafRows(space, new Dictionary());
  const flags = { overlappedRollback: false, protectedRollback: false };
  const write = { type: WRITE_LOCK, startTs: 1, commitTs: 2, ...flags } as const;
  for (let i = 0; i < 1000; i++)
    rows.append(i, undefined, new PutWrite(makeKey(space, [i]), write, null));
  for (let ts = 3; ts < 300; ts++) expect(rows.collect(rows.order, 1000, ts).left.rows).toBe(0);
});
