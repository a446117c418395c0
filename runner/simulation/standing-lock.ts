import type { CheckResult } from '../../checker/checker.ts';
import type { Op } from '../../checker/history.ts';
import type { Truth } from '../../cluster/inspect/truth.ts';
import { clockMs } from '../../reports/virtual-time.ts';

/**
 * Looks for what holds up a client that does not succeed once all is healed: a lock from before the
 * heal, whose transaction has not ended.
 */
export class StandingLock {
  private found = '';

  constructor(private readonly truth: Truth) {}

  add({ f, outcome, invokedAtUs }: Op): void {
    if (f !== 'progress' || outcome === 'ok' || this.found !== '') return;
    const lock = this.truth.oldestLock();
    if (lock === undefined || lock.beganUs >= invokedAtUs) return;
    this.found = `a transaction of ${clockMs(lock.beganUs)} still locks ${lock.row}`;
  }

  /** The result of a check; that on progress tells of the lock instead of the latest error. */
  explain(check: CheckResult): CheckResult {
    const isHeldUp = check.name === 'progress.after-heal' && check.verdict === 'invalid';
    if (!isHeldUp || this.found === '') return check;
    const [finding = ''] = check.cause.split('; ');
    const [more = ''] = / \(and \d+ more\)$/.exec(check.cause) ?? [];
    return { ...check, cause: `${finding}, while ${this.found}${more}` };
  }
}
