import { expect, test } from 'vitest';
import { SharedRows } from './shared-rows.ts';

/** One row, whose INSERT was acknowledged at time 10. */
function withRow(mayLag = false) {
  const rows = new SharedRows(() => 10, mayLag);
  const row = { id: 1, code: 1, token: rows.newToken() };
  rows.inserted(row.token);
  return { rows, row };
}

test('a later read has an inserted row, unless a DELETE may have removed it', () => {
  const { rows, row } = withRow();
  expect(rows.read([], 10)).toBeUndefined();
  expect(rows.read([], 11)?.observed).toBe('no such row');
  rows.deleting(row.token);
  expect(rows.read([], 11)).toBeUndefined();
  rows.notDeleted(row.token);
  expect(rows.read([], 11)?.observed).toBe('no such row');
});

test('a deleted row is not read later, and is not deleted again', () => {
  const { rows, row } = withRow();
  rows.deleting(row.token);
  expect(rows.deleted(row.token)).toBeUndefined();
  expect(rows.read([row], 10)).toBeUndefined();
  expect(rows.read([row], 11)?.expected).toContain('it had been deleted');
  expect(rows.deleted(row.token)?.observed).toBe('a committed DELETE of that row');
});

test('a lagging replica may lack a row, but has no duplicate key and no uncommitted row', () => {
  const { rows, row } = withRow(true);
  const other = { id: 2, code: 1, token: rows.newToken() };
  expect(rows.read([], 11)).toBeUndefined();
  expect(rows.read([row, other], 11)?.expected).toBe('at most one row with code 1');
  rows.notInserted(other.token);
  expect(rows.read([other], 11)?.expected).toContain('its INSERT did not commit');
});
