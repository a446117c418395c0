import { expect, test } from 'vitest';
import { withNamedRows } from './named-rows.ts';

test('a misspelt column gets a warning, but cloning or awaiting a row does not', async () => {
  const warnings: string[] = [];
  const result = { columns: ['qty'], rows: [[5]], affectedRows: 0, lastInsertId: 0, warnings: 0 };
  const source = 'query.then((row) => row.qty + row.qyt)';
  const [row] = withNamedRows(result, { source, warn: (text) => warnings.push(text) }).rows;
  expect([await row, structuredClone(row)]).toEqual([[5], [5]]);
  expect(warnings).toEqual([]);
  const { qty, qyt } = row ?? expect.unreachable();
  expect([qty, qyt]).toEqual([5, undefined]);
  expect(warnings).toEqual(['the case read the column qyt, but the row has only qty']);
});
