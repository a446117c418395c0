import type { PossibleRows } from '../checker/statements/record.ts';
import { write } from '../checker/timestamps/accesses.ts';
import { stringsLike } from './shared/statements/domains.ts';
import { into } from './shared/styles/write-forms.ts';
import { integersIn, type KeyedTable } from './shared/transactions/keyed-table.ts';
import {
  ACCESS_DEFAULTS,
  type AccessOptions,
  type AccessStore,
  accessLoad,
} from './shared/transactions/micro-operations.ts';
import type { Workload } from './shared/transactions/workload.ts';

const LIST_TABLE: KeyedTable = {
  ...integersIn('lists'),
  columns: (clustering) => `id BIGINT PRIMARY KEY${clustering}, val TEXT NOT NULL`,
  indexed: ['val(255)'],
  widened: ['val TEXT NOT NULL', 'val MEDIUMTEXT NOT NULL'],
};

const LIST_ROW: PossibleRows = {
  least: 0,
  most: 1,
  columns: [stringsLike(/^\d+(?:,\d+)*$/, 'a list of appended integers')],
};

/** A list is stored as a comma-separated string, as in Jepsen's tests of SQL databases. */
const LISTS: AccessStore = {
  table: LIST_TABLE,
  writes: 'append',

  async read(txn, key, lock) {
    const rows = await txn.query(`SELECT val FROM lists WHERE id = ${key}${lock}`, LIST_ROW);
    const text = rows[0]?.[0];
    return txn.saw(key, typeof text === 'string' ? text.split(',').map(Number) : [], lock !== '');
  },

  writeOf(id, value) {
    const rows = [{ id, val: `'${value}'` }] as const;
    const change = `val = CONCAT(val, ',${value}')`;
    const sql = `INSERT ${into(LIST_TABLE, rows)} ON DUPLICATE KEY UPDATE ${change}`;
    const before = ['absent', 'different'] as const;
    return {
      sql,
      verb: 'upsert',
      before,
      access: write(id, value),
      table: LIST_TABLE,
      rows,
      change,
    };
  },
};

/**
 * Elle's list-append: a read returns all earlier appends, so the version order can be inferred from
 * the history, and each anomaly can be classified.
 */
export const LIST_APPEND: Workload<AccessOptions> = {
  name: 'list-append',
  summary: 'transactions that read lists and append to them; no cycle that isolation forbids',
  checkedAs: 'list-append',
  table: LIST_TABLE,
  rows: {},
  readsBeforeWrites: true,
  defaults: ACCESS_DEFAULTS,
  start: (options) => accessLoad(options, LISTS),
};
