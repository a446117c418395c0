import { defineCheck, type Findings, runCheck } from '../check.ts';
import type { CheckResult, HistoryChecker } from '../checker.ts';
import { EXECUTION, type ExecutionRecord, isBreaching } from '../contract/execution.ts';
import type { Op } from '../history.ts';
import { LEDGER_F } from '../ledger/ledger-ops.ts';
import { PROGRESS_CHECK } from '../progress.ts';

/** The operation of a statement that failed without pressure, or whose preparation failed. */
export const SKIPPED = 'skipped';

/** The operation with which the search stops, to spare a server that it cannot restart. */
export const EXHAUSTED = 'exhausted';

/** Checks that the case `memory` has searched. Its executions go to `checker/contract/`. */
export class MemoryChecker implements HistoryChecker {
  private readonly progress: Op[] = [];
  private breaches = 0;
  private skipped = 0;
  private latestError = '';
  private exhaustion: string | undefined = undefined;

  observe(op: Op): void {
    if (op.f === LEDGER_F.progress) this.progress.push(op);
    if (op.f === EXECUTION && isBreaching(op.value as ExecutionRecord)) this.breaches++;
    if (op.f === EXHAUSTED) this.exhaustion = op.error;
    if (op.f !== SKIPPED) return;
    this.skipped++;
    this.latestError = `; the latest error was: ${op.error}`;
  }

  conclude(): readonly CheckResult[] {
    const searched = defineCheck('memory.searched', (findings) => this.checkSearched(findings));
    return [runCheck(searched, undefined), runCheck(PROGRESS_CHECK, { progress: this.progress })];
  }

  private checkSearched(findings: Findings): number {
    findings.skipped['memory.searched'] += this.skipped;
    if (this.exhaustion !== undefined) {
      findings.inconclusive(`the search ended early, because ${this.exhaustion}: restart it`);
    } else if (this.breaches === 0) {
      findings.inconclusive(`no statement was seen to exceed its quota${this.latestError}`);
    }
    return this.breaches;
  }
}
