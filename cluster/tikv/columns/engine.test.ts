import { expect, test } from 'vitest';
import { Dictionary } from '../../shared/columns/dictionary.ts';
import { encodeTuple, keySpace, prefixEnd, tablePrefix } from '../../shared/key.ts';
import { Engine } from './engine.ts';

function spaceOf(tableId: number) {
  return keySpace({ tableId, indexId: 0, name: `t${tableId}`, keyKinds: ['int'], valueKinds: [] });
}

const MIDDLE = spaceOf(2);

test.each<[string, startKey: string, endKey: string, names: string[]]>([
  ['is unbounded', '', '', ['t3', 't1', 't2']],
  ['is one table', tablePrefix(2), tablePrefix(3), ['t2']],
  ['is inside a table', encodeTuple(MIDDLE, [5]), encodeTuple(MIDDLE, [9]), ['t2']],
  ['begins inside a table', encodeTuple(MIDDLE, [5]), '', ['t3', 't2']],
  ['ends where a table begins', '', MIDDLE.prefix, ['t1']],
  ['is between two tables', prefixEnd(tablePrefix(2)), tablePrefix(3), []],
])('a region that %s has only the trees that it overlaps', (_, startKey, endKey, names) => {
  const engine = new Engine(new Dictionary());
  for (const tableId of [3, 1, 2]) engine.tree(spaceOf(tableId));
  expect(engine.treesIn({ startKey, endKey }).map(({ space }) => space.name)).toEqual(names);
});
