import { expect, test } from 'vitest';
import { columnAt } from '../../../../../testing/sql/operator-world.ts';
import { type Column, IntColumn, StringColumn } from '../../../../shared/columns/column.ts';
import { Dictionary } from '../../../../shared/columns/dictionary.ts';
import type { Chunk } from '../../../chunk.ts';
import { BIGINT, TEXT } from '../../../schema/catalog-type.ts';
import type { StatementContext } from '../../context.ts';
import { TABLE_BYTES } from '../../go-map-bytes.ts';
import { pagesOf, tuplesOf } from '../../rows/columns.ts';
import { groupBytes } from './hash-agg-bytes.ts';
import { PartialGroups } from './partial-groups.ts';

/** A dictionary of its own: one string with a blank at its end would rule digests out. */
const STRINGS = new Dictionary();

function answer(name: (row: number) => number): Chunk {
  const [names, values] = [new StringColumn(1, STRINGS), new IntColumn(1)];
  for (let row = 0; row < 1500; row++) {
    names.push(`n${name(row)}`);
    values.push(row % 7 || null);
  }
  return { columns: [names, values], length: names.length };
}

function groupsOf(chunks: readonly Chunk[], kept: boolean, concurrency: number) {
  const call = { distinct: false, args: [columnAt(1, BIGINT)], separator: '', type: BIGINT };
  const aggregates = [{ ...call, name: 'MAX' } as const];
  const spec = { keys: [columnAt(0, TEXT)], aggregates, merges: true };
  const bytes = groupBytes(spec, [kept], TABLE_BYTES['v8.5.0']);
  const groups = new PartialGroups({ ctx: {} as StatementContext, spec, bytes, concurrency });
  for (const chunk of chunks) groups.add(chunk, [chunk.columns[0] as Column]);
  return groups;
}

test('a long answer, known or not, gives the groups and bytes that its pages give', () => {
  const first = answer((row) => row);
  const told = (groups: PartialGroups) => [groups.total, groups.shares(5).map(tuplesOf)];
  const inputs = [[first], [first, answer((row) => row + 700)], [answer((row) => row >> 1)]];
  for (const [i, kept] of [true, false, true].entries()) {
    for (const chunks of inputs) {
      const pages = chunks.flatMap((chunk) => [...pagesOf(chunk)]);
      const workers = i < 2 ? 5 : 3;
      expect(told(groupsOf(chunks, kept, workers))).toEqual(told(groupsOf(pages, kept, workers)));
    }
  }
  expect(groupsOf([first], true, 5).shares(5)).toBe(groupsOf([first], true, 5).shares(5));
});
