import { LEDGER_F } from '../../checker/ledger/ledger-ops.ts';
import { KEYED_WORKLOADS, type ReadModes } from '../../checker/timestamps/accesses.ts';
import type { CaseKeys } from '../../checker/timestamps/of-run.ts';
import { isWrite, underReadCommitted } from '../../checker/timestamps/transaction.ts';
import { SETUP } from '../../checker/workload-checker.ts';
import type { TransactionOptions, Workload } from './workload.ts';

/** Undefined if the reads of the workload do not identify their writes. */
export function keysOf(
  { checkedAs, rows, table: stored }: Pick<Workload, 'checkedAs' | 'rows' | 'table'>,
  { isolation, readLock }: TransactionOptions,
): CaseKeys | undefined {
  const keyed = typeof checkedAs === 'string' ? KEYED_WORKLOADS[checkedAs] : undefined;
  if (keyed === undefined || rows === undefined || stored === undefined) return undefined;
  if (rows.needsReadLocks && readLock === 'none') return undefined;
  const table = stored.name;
  const { initial = null } = rows;
  const readOnly = isolation === 'read-committed' ? 'statement' : 'snapshot';
  const beforeWrite = readLock === 'none' ? readOnly : 'locked';
  const modes: ReadModes = { readOnly, beforeWrite, inUpdate: 'locked' };
  return {
    ...keyed,
    initial: () => initial,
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
