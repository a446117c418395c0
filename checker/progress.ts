import { clockMs } from '../base/virtual-time.ts';
import { say } from '../rules/message.ts';
import { type Check, type CheckCollector, defineCheck } from './check.ts';
import { isOutOfSpace, isServerLimit } from './errors/errors.ts';
import { symptom } from './evidence-parts.ts';
import type { Op } from './history.ts';
import { type ProgressValue, VERIFIER } from './ledger/ledger-ops.ts';

/** The client that makes the final reads. */
export const FINAL_READER = 'final reader';

/** The advice for a statement that a healthy cluster keeps cancelling with this error. */
export function describeSmallLimit(error: string): string {
  const describe = (limit: string, flags: string): string =>
    `${limit} is too small for this workload: raise ${flags}`;
  if (isServerLimit(error)) return describe("the server's memory limit", '--server-memory-limit');
  if (isOutOfSpace(error)) return describe('the temporary storage', '--tmp-storage-quota');
  return describe('the memory quota', '--mem-quota or --scale');
}

/**
 * After all faults were healed, every client succeeded again in time. A stuck worker makes the run
 * invalid. A stuck verifier makes it only unknown, because a memory quota may correctly cancel its
 * query on a healthy cluster.
 */
function checkProgress(
  collector: CheckCollector,
  { progress }: { progress: readonly Op[] },
): number {
  if (progress.length === 0) collector.inconclusive('the run ended before the liveness phase');
  for (const op of progress) {
    const { index, process, outcome, value, error = '', invokedAtUs, completedAtUs } = op;
    if (outcome === 'ok') continue;
    const {
      client: role,
      boundUs = 0,
      attempts = 0,
      isOverQuota,
      isRejected,
    }: Partial<ProgressValue> = value ?? {};
    if (isRejected) {
      if (role === FINAL_READER)
        collector.inconclusive(`a final read was rejected: ${error}`, [index]);
      continue;
    }
    const isVerifier = role === VERIFIER;
    // By its number in the history, as in every diagram and table of the report.
    const client = `client ${process}`;
    const who = `${client}${isVerifier ? ' (the verifier)' : ''}`;
    const text =
      `${who} did not succeed within ` +
      `${boundUs / 1_000_000} s after the last heal at ${clockMs(invokedAtUs)}; ` +
      `its latest error, in attempt ${attempts}: ${error}`;
    if (isOverQuota)
      collector.inconclusive(
        `${describeSmallLimit(error)}; ${who} failed ${attempts} attempts after the last heal, the latest with: ${error}`,
        [index],
      );
    else if (isVerifier) collector.inconclusive(text, [index]);
    else {
      const wait = { waiter: client, waitsFor: 'a successful operation', sinceUs: invokedAtUs };
      collector.add(completedAtUs, () => ({
        message: say`${text}`,
        ops: [index],
        evidence: {
          ...symptom(`a success within ${boundUs / 1_000_000} s of the last heal`, error),
          wait: [{ ...wait, ...(attempts > 0 && { attempts }), lastError: error }],
        },
      }));
    }
  }
  return progress.length;
}

/** The liveness check of every case. */
export const PROGRESS_CHECK: Check<{ readonly progress: readonly Op[] }> = defineCheck(
  'progress.after-heal',
  checkProgress,
);
