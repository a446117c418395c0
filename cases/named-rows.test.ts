import { deepStrictEqual } from 'node:assert';
import { expect, test } from 'vitest';
import { withNamedRows } from './named-rows.ts';

test('a misspelt column gets a warning, but comparing or awaiting a row does not', async () => {
  const warnings: string[] = [];
  const result = { columns: ['qty'], rows: [[5]], affectedRows: 0, lastInsertId: 0, warnings: 0 };
  const { rows } = withNamedRows(result, (text) => warnings.push(text));
  deepStrictEqual(rows, [[5]]);
  expect(await rows[0]).toStrictEqual([5]);
  expect(JSON.stringify(rows)).toBe('[[5]]');
  expect(['qty', '1', 'qyt'].map((name) => rows[0]?.[name])).toEqual([5, undefined, undefined]);
  expect(warnings).toEqual(['the case read the column qyt, but the row has only qty']);
});
