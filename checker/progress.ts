import { clockMs } from '../base/virtual-time.ts';
import { say } from '../rules/message.ts';
import { type Check, defineCheck, type Findings } from './check.ts';
import { symptom } from './evidence-parts.ts';
import type { Op } from './history.ts';
import { type ProgressValue, VERIFIER } from './ledger/ledger-ops.ts';

/**
 * After all faults were healed, every client succeeded again in time. A stuck worker makes the run
 * invalid. A stuck verifier makes it only unknown, because a memory quota may correctly cancel its
 * query on a healthy cluster.
 */
function checkProgress(findings: Findings, { progress }: { progress: readonly Op[] }): number {
  if (progress.length === 0) findings.inconclusive('the run ended before the liveness phase');
  for (const { index, outcome, value, error = '', invokedAtUs, completedAtUs } of progress) {
    if (outcome === 'ok') continue;
    const { client = '?', boundUs = 0, attempts = 0 }: Partial<ProgressValue> = value ?? {};
    const text =
      `${client} did not succeed within ${boundUs / 1_000_000} s after the last heal at ` +
      `${clockMs(invokedAtUs)}; its latest error, in attempt ${attempts}: ${error}`;
    if (client === VERIFIER) findings.inconclusive(text, [index]);
    else {
      const wait = { waiter: client, waitsFor: 'a successful operation', sinceUs: invokedAtUs };
      findings.add(completedAtUs, () => ({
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
