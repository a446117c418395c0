import { expect, test } from 'vitest';
import { chunkOf, columnAt } from '../../../../testing/sql/operator-world.ts';
import { LONGTEXT } from '../../schema/catalog-type.ts';
import type { StatementContext } from '../context.ts';
import { comparison } from './comparison.ts';
import { computed } from './expression-constant.ts';

test('a cached string comparison follows its parameter, NULLs and new strings', () => {
  let parameter: string | null = 'b';
  const bound = computed(LONGTEXT, [], () => parameter);
  const { evaluate } = comparison('<=', columnAt(0, LONGTEXT), bound);
  const resultsOf = (...strings: (string | null)[]) => {
    const rows = Array.from({ length: 1200 }, (_, row) => [strings[row % strings.length] ?? null]);
    const chunk = chunkOf([LONGTEXT], rows);
    return rows
      .map((_, row) => evaluate({} as StatementContext, chunk, row))
      .slice(-strings.length);
  };
  expect(resultsOf('a', 'b ', 'c', null)).toEqual([1, 1, 0, null]);
  expect(resultsOf('a new string', 'd, a new string')).toEqual([1, 0]);
  parameter = 'a';
  expect(resultsOf('a', 'b ', 'c', null)).toEqual([1, 0, 0, null]);
  parameter = null;
  expect(resultsOf('a', 'c')).toEqual([null, null]);
});
