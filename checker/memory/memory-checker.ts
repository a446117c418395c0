import { runCheck } from '../check.ts';
import type { CheckResult, HistoryChecker } from '../checker.ts';
import { SearchLog } from '../contract/search-log.ts';
import type { Op } from '../history.ts';
import { LEDGER_F } from '../ledger/ledger-ops.ts';
import { PROGRESS_CHECK } from '../progress.ts';

/** Checks that the case `memory` has searched. Its executions go to `checker/contract/`. */
export class MemoryChecker implements HistoryChecker {
  private readonly progress: Op[] = [];
  private readonly search = new SearchLog(true);

  observe(op: Op): void {
    if (op.f === LEDGER_F.progress) this.progress.push(op);
    this.search.observe(op);
  }

  conclude(): readonly CheckResult[] {
    return [this.search.result(), runCheck(PROGRESS_CHECK, { progress: this.progress })];
  }
}
