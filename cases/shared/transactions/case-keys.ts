import { LEDGER_F } from '../../../checker/ledger/ledger-ops.ts';
import { KEYED_WORKLOADS, type ReadModes } from '../../../checker/timestamps/accesses.ts';
import type { CaseKeys } from '../../../checker/timestamps/of-run.ts';
import type { RowLayout } from '../../../checker/timestamps/selection.ts';
import { isWrite, underReadCommitted } from '../../../checker/timestamps/transaction.ts';
import { SETUP } from '../../../checker/workload/workload-checker.ts';
import { ReadTable } from '../reads/index.ts';
import { integerKeyOf } from '../workload-table.ts';
import type { TransactionOptions, Workload } from './workload.ts';

/** Undefined if the reads of the workload do not identify their writes. */
export function keysOf(
  { checkedAs, rows, table: stored }: Pick<Workload, 'checkedAs' | 'rows' | 'table'>,
  options: TransactionOptions,
): CaseKeys | undefined {
  const { isolation, readLock, primaryKey } = options;
  const keyed = typeof checkedAs === 'string' ? KEYED_WORKLOADS[checkedAs] : undefined;
  if (keyed === undefined || rows === undefined || stored === undefined) return undefined;
  if (rows.needsReadLocks && readLock === 'none') return undefined;
  const table = stored.name;
  const { initial = null } = rows;
  const count = rows.count?.(options) ?? 0;
  const readOnly = isolation === 'read-committed' ? 'statement' : 'snapshot';
  const beforeWrite = readLock === 'none' ? readOnly : 'locked';
  const modes: ReadModes = { readOnly, beforeWrite, inUpdate: 'locked' };
  return {
    ...keyed,
    hasRowIds: primaryKey === 'nonclustered' && keyed.holds !== 'set',
    initial: (key) => (Number(key) >= 0 && Number(key) < count ? initial : null),
    nameOf: (key) => `${table}(${key})`,
    rowOf: ({ key, value = null }) => ({
      table,
      primaryKey: keyed.holds === 'set' ? { chain: key, element: value } : { id: key },
    }),
    accessesOf({ f, outcome, value, accesses: recorded }) {
      if (f === SETUP || f === LEDGER_F.progress) return undefined;
      // An operation that does not show its writes has ended before it made any.
      const all = recorded ?? keyed.accessesOf(f, value, modes) ?? [];
      // Without a success, the value is the request.
      const accesses = recorded || outcome === 'ok' ? all : all.filter(isWrite);
      return readOnly === 'statement' ? accesses.map(underReadCommitted) : accesses;
    },
  };
}

export function readTableOf(
  { table, rows }: Pick<Workload, 'table' | 'rows'>,
  { holds }: CaseKeys,
  options: TransactionOptions,
): ReadTable | undefined {
  if (table === undefined) return undefined;
  const { key, value = integerKeyOf(table) } = table;
  // A table with fixed rows is read as a whole, into an object whose keys are strings.
  const asKey = rows?.count ? String : Number;
  const layout: RowLayout = {
    holds,
    key,
    values: holds === 'set' ? [] : [value],
    integer: holds === 'list' ? undefined : value,
    keyOf: (row) => asKey(row[key[0] as string]),
    valueIn: (row) =>
      holds === 'list' ? String(row[value]).split(',').map(Number) : Number(row[value]),
  };
  return new ReadTable(table, layout, options);
}
