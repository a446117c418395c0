import fc from 'fast-check';
import { expect, test } from 'vitest';
import { alignByKind } from './align-by-kind.ts';

const listOf = (kinds: string) => [...kinds].map((kind) => ({ kind }));

test('a line that only one log has does not shift the later rows', () => {
  const rows = alignByKind(['abcd', 'acd', 'bxd'].map(listOf));
  const drawn = rows.map((row) => row.map((cell) => cell?.kind ?? '.').join(''));
  expect(drawn).toEqual(['aa.', 'b.b', 'cc.', '..x', 'ddd']);
});

test('every row has one kind, and every column is its list', () => {
  const kinds = fc.string({ unit: fc.constantFrom('a', 'b', 'c'), maxLength: 8 }).map(listOf);
  fc.assert(
    fc.property(fc.array(kinds, { maxLength: 4 }), (lists) => {
      const rows = alignByKind(lists);
      for (const row of rows) expect(new Set(row.flatMap((cell) => cell?.kind ?? [])).size).toBe(1);
      expect(lists.map((_, column) => rows.flatMap((row) => row[column] ?? []))).toEqual(lists);
    }),
    { seed: 1 },
  );
});
