import type { CheckResult } from '../../checker/checker.ts';
import type { Op } from '../../checker/history.ts';
import type { Truth } from '../../cluster/inspect/truth.ts';
import { clockMs } from '../../reports/virtual-time.ts';

/**
 * Finds why a client is still blocked after all faults are healed: a lock from before the heal
 * whose transaction has not ended.
 */
export class BlockingLock {
  private found = '';

  constructor(private readonly truth: Truth) {}

  add({ f, outcome, invokedAtUs }: Op): void {
    if (f !== 'progress' || outcome === 'ok' || this.found !== '') return;
    const lock = this.truth.oldestLock();
    if (lock === undefined || lock.beganUs >= invokedAtUs) return;
    this.found = `a transaction started at ${clockMs(lock.beganUs)} still holds a lock on ${lock.row}`;
  }

  /** Rewrites the cause of the progress check to name the lock instead of the latest error. */
  explain(check: CheckResult): CheckResult {
    const isBlocked = check.name === 'progress.after-heal' && check.verdict === 'invalid';
    if (!isBlocked || this.found === '') return check;
    const [finding = ''] = check.cause.split('; ');
    const [more = ''] = / \(and \d+ more\)$/.exec(check.cause) ?? [];
    return { ...check, cause: `${finding}, while ${this.found}${more}` };
  }
}
