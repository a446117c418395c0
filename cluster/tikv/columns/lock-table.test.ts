import { expect, test } from 'vitest';
import { blocksRead, type Lock } from '../../mvcc/index.ts';
import { keySpace, makeKey, prefixEnd } from '../../shared/key.ts';
import { Rng } from '../../sim/index.ts';
import { LockTable } from './lock-table.ts';

test('the first blocking lock and the locks of a space are found among few and many', () => {
  const rng = new Rng('1', 'locks');
  const anySpace = () =>
    keySpace({
      tableId: 1,
      indexId: rng.nextInt(2),
      name: 't',
      keyKinds: ['int', 'int'],
      valueKinds: [],
    });
  const anyKey = (space = anySpace()) => makeKey(space, [rng.nextInt(4), rng.nextInt(20)]);
  const table = new LockTable();
  for (let step = 0; step < 3000; step++) {
    const key = anyKey();
    const type = rng.chance(1, 3) ? 'pessimistic' : 'put';
    const startTs = rng.nextInt(10);
    const times = { startTs, ttlMs: 0, forUpdateTs: 0, minCommitTs: 0 };
    const lock: Lock = { key, primary: key, type, txnSize: 1, value: null, ...times };
    if (step % 600 < 200) table.put(lock);
    else table.delete(key);
    const start = anyKey();
    const end = anyKey(start.space);
    const [first] = table
      .inRange(start.encoded, end.encoded)
      .filter((one) => blocksRead(one, 7, [3]))
      .sort((a, b) => (a.key.encoded < b.key.encoded ? -1 : 1));
    expect(table.firstBlocking(start.space.id, start, end, 7, [3])).toBe(first);
    if (step % 20 > 0) continue;
    const { id, prefix } = start.space;
    expect(table.inSpace(id)).toEqual(table.inRange(prefix, prefixEnd(prefix)));
  }
});
