import { expect, test } from 'vitest';
import { locateByRows } from './row-experiment.ts';

test('a suspect is cleared by a later execution that loses rows without its spill', async () => {
  const sortDisks = ['9 KB', '9 KB', '0 Bytes'];
  const attribution = await locateByRows(async (isPressured) => ({
    plan: {
      columns: ['id', 'actRows', 'task', 'disk'],
      rows: [
        ['MergeJoin_2', isPressured ? 5 : 9, 'root', isPressured ? '1 KB' : '0 Bytes'],
        ['└─Sort_6', 90, 'root', isPressured ? sortDisks.shift() : '0 Bytes'],
      ],
    },
  }));
  expect(attribution).toEqual({ operators: ['MergeJoin'], losesRows: true });
});
