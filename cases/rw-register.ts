import type { PossibleRows } from '../checker/statements/record.ts';
import { write } from '../checker/timestamps/accesses.ts';
import { numberOf } from './shared/responses.ts';
import { ANY_STATE } from './shared/statements/affected-rows.ts';
import { NON_NEGATIVE } from './shared/statements/domains.ts';
import { into } from './shared/styles/write-forms.ts';
import { integersIn } from './shared/transactions/keyed-table.ts';
import {
  ACCESS_DEFAULTS,
  type AccessOptions,
  type AccessStore,
  accessLoad,
} from './shared/transactions/micro-operations.ts';
import type { Workload } from './shared/transactions/workload.ts';

const REGISTER_ROW: PossibleRows = { least: 0, most: 1, columns: [NON_NEGATIVE] };

export function registersIn(name: string): AccessStore {
  const table = integersIn(name);
  return {
    table,
    writes: 'w',
    async read(txn, key, lock) {
      const [row] = await txn.query(
        `SELECT val FROM ${name} WHERE id = ${key}${lock}`,
        REGISTER_ROW,
      );
      return txn.saw(key, row === undefined ? null : numberOf(row[0]), lock !== '');
    },
    writeOf(id, val) {
      const rows = [{ id, val }] as const;
      return {
        sql: `INSERT ${into(table, rows)} ON DUPLICATE KEY UPDATE val = ${val}`,
        verb: 'upsert',
        before: ANY_STATE,
        access: write(id, val),
        table,
        rows,
      };
    },
  };
}

const REGISTERS = registersIn('registers');

/** Elle's rw-register: like list-append, but overwrites reveal less of the version order. */
export const RW_REGISTER: Workload<AccessOptions> = {
  name: 'rw-register',
  summary: 'transactions that read and write registers; no cycle that isolation forbids',
  checkedAs: 'rw-register',
  table: REGISTERS.table,
  rows: {},
  readsBeforeWrites: true,
  defaults: ACCESS_DEFAULTS,
  start: (options) => accessLoad(options, REGISTERS),
};
