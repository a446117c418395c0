/** The rule that a statement holds no more memory than its limits allow. */
import { formatSize } from '../../base/size.ts';
import { type ExecutionRecord, hasResult } from './execution.ts';
import type { ContractViolation } from './finding.ts';
import { keepsParameter } from './go-stack.ts';
import { holdersAmong, spillActionsAmong } from './operators.ts';

const MIB = 2 ** 20;

/**
 * Operators allocate whole chunks, so one chunk of wide rows may exceed any quota. On a real
 * v8.5.0, a statement that completed held at most 7 MiB more than its quota. The factor allows for
 * one response just below the quota, together with the somewhat larger copy that an operator makes
 * of it. A cancelled statement has no such bound: its peak includes all responses in flight.
 */
function allowedPeak({ quotaBytes, shieldedBytes = 0 }: ExecutionRecord): number {
  return shieldedBytes + Math.max(quotaBytes + 8 * MIB, 2.25 * quotaBytes + MIB);
}

export function isFarAboveQuota(record: ExecutionRecord): boolean {
  const { quotaBytes, memoryBytes = 0 } = record;
  return quotaBytes > 0 && memoryBytes > allowedPeak(record);
}

/** Whether a peak is so near the bound that a reader would dismiss it as an example. */
export function isMarginalExcess(record: ExecutionRecord): boolean {
  const { memoryBytes = 0 } = record;
  return isFarAboveQuota(record) && memoryBytes < 1.5 * allowedPeak(record);
}

export function unenforcedQuota(record: ExecutionRecord): ContractViolation | undefined {
  const { memoryBytes = 0, enforcement } = record;
  if (enforcement !== 'cancels' || !hasResult(record) || !isFarAboveQuota(record)) return undefined;
  return {
    kind: 'excess memory',
    rule: 'quota.enforced',
    symptom: 'not cancelled',
    suspects: spillActionsAmong(record.operators, record.spilledBy),
    expected: `a cancellation, or a peak of at most ${formatSize(allowedPeak(record))}`,
    observed: `the statement held ${formatSize(memoryBytes)} and was not cancelled`,
    caveat: record.peakCaveat,
  };
}

export function unenforcedServerLimit(record: ExecutionRecord): ContractViolation | undefined {
  const { scenario, ending, seconds = 0, excuse } = record;
  if (!scenario?.mustCancel || scenario.event !== 'server limit' || excuse) return undefined;
  if (ending !== 'timed out' && !hasResult(record)) return undefined;
  return {
    kind: 'excess memory',
    rule: 'quota.enforced',
    symptom: 'not cancelled by the server limit',
    expected: 'tidb_server_memory_limit cancels statements while the heap is above it',
    observed: `the largest statement grew for ${Math.floor(seconds)} s above the limit, and was not cancelled`,
  };
}

/** Trackers estimate, and leave out the buffers of readers and the chunks between operators. */
const UNTRACKED = { factor: 3, bytes: 32 * MIB };

export function untrackedMemory(record: ExecutionRecord): ContractViolation | undefined {
  const { liveMemory, memoryBytes, quotaBytes } = record;
  if (liveMemory === undefined || memoryBytes === undefined || quotaBytes === 0) return undefined;
  const { bytes, stack } = liveMemory;
  if (bytes <= Math.max(quotaBytes, UNTRACKED.factor * memoryBytes) + UNTRACKED.bytes)
    return undefined;
  const isParameter = keepsParameter(stack);
  return {
    kind: 'excess memory',
    rule: 'quota.enforced',
    // The stack is that of the allocation, which is seldom in the operator that keeps the rows.
    symptom: isParameter ? 'untracked long parameter' : 'untracked',
    suspects: isParameter ? [] : holdersAmong(record.operators),
    expected: 'the memory that a statement holds counts against its quota',
    observed: `the statement held at least ${formatSize(bytes)}, of which it tracked ${formatSize(memoryBytes)}`,
    stack,
  };
}
