/**
 * The rules of the simulation's memory audit (`cluster/checks/`) that a real TiDB shows too: in
 * PROCESSLIST, MEMORY_USAGE, the statement summary and EXPLAIN ANALYZE.
 */

import { formatSize } from '../../base/size.ts';
import { type ExecutionRecord, hasResult, suspectsOf } from './execution.ts';
import type { ContractViolation } from './finding.ts';
import { SPILLS_OFF } from './scenario.ts';

/** The symptoms of a session that has kept something of its statement. */
export const KEPT_BY_SESSION = {
  memory: 'tracked memory',
  negativeMemory: 'negative tracked memory',
  disk: 'tracked disk usage',
  quota: 'less room for the next statement',
} as const;

/** It sorts two rows and reads no table, so its need depends on no data. */
export const SMALL_STATEMENT = {
  sql: 'SELECT n FROM (SELECT 1 n UNION ALL SELECT 2) numbers ORDER BY n',
  quotaBytes: 16 * 1024,
} as const;

export function accountingViolations(record: ExecutionRecord): (ContractViolation | undefined)[] {
  if (record.accounting === undefined) return [];
  return [
    keptMemory(record) ?? smallStatementCancelled(record),
    keptDisk(record),
    ...untrackedOperators(record),
    spillWithoutBreach(record),
    unenforcedStorageQuota(record),
  ];
}

/**
 * A statement's tracker is detached as a whole, whatever its operators have left in it. So the
 * signature names how the statement ended, and no operator. What every statement leaves behind, one
 * that fails leaves too.
 */
function ofSession(
  { ending }: ExecutionRecord,
  symptom: string,
): Pick<ContractViolation, 'kind' | 'rule' | 'symptom' | 'includes'> {
  const leak = { kind: 'leak', rule: 'quota.audit.session' } as const;
  const afterError = `${symptom} after an error`;
  const hasSucceeded = ending === 'completed' || ending === 'spilled';
  return hasSucceeded
    ? { ...leak, symptom, includes: [afterError] }
    : { ...leak, symptom: afterError };
}

function keptMemory(record: ExecutionRecord): ContractViolation | undefined {
  const { keptMemoryBytes: bytes = 0 } = record.accounting ?? {};
  if (bytes === 0) return undefined;
  return {
    ...ofSession(record, bytes > 0 ? KEPT_BY_SESSION.memory : KEPT_BY_SESSION.negativeMemory),
    expected: 'after a statement, its session tracks as much memory as before it',
    observed:
      bytes > 0
        ? `the statement left ${formatSize(bytes)} in its session's memory tracker (MEM in PROCESSLIST)`
        : `the statement released ${formatSize(-bytes)} more than it had tracked (MEM in PROCESSLIST)`,
  };
}

function smallStatementCancelled(record: ExecutionRecord): ContractViolation | undefined {
  if (record.accounting?.smallStatement !== 'cancelled') return undefined;
  return {
    ...ofSession(record, KEPT_BY_SESSION.quota),
    expected: 'a small statement fits the same quota before and after another statement',
    observed: 'after the statement, a small one was cancelled under a quota that it had fitted',
  };
}

function keptDisk(record: ExecutionRecord): ContractViolation | undefined {
  const { keptDiskBytes = 0, keptServerDiskBytes = 0 } = record.accounting ?? {};
  const bytes = keptDiskBytes || keptServerDiskBytes;
  if (bytes === 0) return undefined;
  const source = keptDiskBytes === 0 ? 'DISK_USAGE in MEMORY_USAGE' : 'DISK in PROCESSLIST';
  return {
    ...ofSession(record, KEPT_BY_SESSION.disk),
    expected: 'a statement that has ended does not count against tmp-storage-quota',
    observed: `after the statement, the tracked disk usage was ${formatSize(Math.abs(bytes))} ${bytes > 0 ? 'higher' : 'lower'} than before (${source})`,
  };
}

function untrackedOperators({ accounting }: ExecutionRecord): ContractViolation[] {
  return (accounting?.untrackedOperators ?? []).map((operator) => ({
    kind: 'excess memory',
    rule: 'quota.audit.tree',
    symptom: 'no tracked memory',
    suspects: [operator],
    expected: "the rows that an operator holds count against its statement's quota",
    observed: `EXPLAIN ANALYZE shows no memory for ${operator}, although it has held rows`,
  }));
}

/** An aggregation spills from 80 % of the quota, and no other operator before that. */
const NO_SPILL_BELOW = 0.5;

function spillWithoutBreach(record: ExecutionRecord): ContractViolation | undefined {
  const { quotaBytes, memoryBytes = 0, diskBytes = 0, hasWriteBuffer, scenario } = record;
  const isSpillOff = scenario?.server?.globals?.includes(SPILLS_OFF);
  const mayBeAtQuota = hasWriteBuffer || memoryBytes >= NO_SPILL_BELOW * quotaBytes;
  if (diskBytes === 0 || memoryBytes === 0 || (mayBeAtQuota && !isSpillOff)) return undefined;
  const although = isSpillOff
    ? 'spills were turned off'
    : `it held only ${formatSize(memoryBytes)}`;
  return {
    kind: 'excess memory',
    rule: 'quota.no-leak.spill',
    symptom: isSpillOff ? 'spilled although turned off' : 'spilled below the quota',
    suspects: suspectsOf(record),
    expected: 'a spill only at the quota, and only if spills are turned on',
    observed: `the statement wrote ${formatSize(diskBytes)} to disk, although ${although}`,
  };
}

/** Whether it has used a temporary storage whose limit is known. */
export function usesLimitedStorage({ accounting, diskBytes, scenario }: ExecutionRecord): boolean {
  const isLimited = scenario?.server?.tmpStorageQuotaBytes !== undefined;
  return accounting !== undefined && isLimited && (diskBytes ?? 0) > 0;
}

/**
 * TiDB counts a chunk only once it has written it (`util/chunk/*_in_disk.go`), and a statement that
 * never reads that spill completes although the write has failed. The chunk was in memory before,
 * where a row has no header for each value, so it has at most about twice the statement's peak.
 */
function failedWriteBytes({ memoryBytes = 0 }: ExecutionRecord): number {
  return 2 * memoryBytes;
}

function unenforcedStorageQuota(record: ExecutionRecord): ContractViolation | undefined {
  const { diskBytes = 0, scenario } = record;
  const limitBytes = scenario?.server?.tmpStorageQuotaBytes ?? Number.POSITIVE_INFINITY;
  if (!hasResult(record) || diskBytes <= limitBytes + failedWriteBytes(record)) return undefined;
  return {
    kind: 'excess memory',
    rule: 'quota.tmp-storage',
    symptom: 'beyond tmp-storage-quota',
    suspects: suspectsOf(record),
    expected: `an error once the temporary storage exceeds ${formatSize(limitBytes)}`,
    observed: `the statement wrote ${formatSize(diskBytes)} to disk, although tmp-storage-quota was ${formatSize(limitBytes)}, and completed`,
  };
}
