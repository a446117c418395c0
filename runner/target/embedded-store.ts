import type { Case } from '../../cases/case.ts';
import type { CheckResult } from '../../checker/checker.ts';

/**
 * The ledger locks an account's last row without changing it. TiDB's embedded store writes no Lock
 * record when that transaction commits, so a transaction that waited for the lock does not notice
 * the conflict, and reuses the causality id. Observed on v5.5 and v6.5.
 */

const SYMPTOM = 'ledger.causality-unique';
const DEFECT = "TiDB's embedded store (unistore) forgets the lock on an unchanged row at commit";
const REMEDY = 'use TiKV, or make conflicts rare with --accounts=200000 --concurrency=10';

export const EMBEDDED_STORE_WARNING = `${DEFECT}, which can fail the ledger without a fault: ${REMEDY}`;

/** The same case, whose findings mention the defect if they show its symptom. */
export function withEmbeddedStoreNote(workload: Case): Case {
  return {
    name: workload.name,
    settings: workload.settings,
    setup: (ctx) => workload.setup(ctx),
    run: (ctx, untilUs) => workload.run(ctx, untilUs),
    finish: (ctx) => workload.finish(ctx),
    checker() {
      const checker = workload.checker();
      return {
        observe: (op) => checker.observe(op),
        conclude: () => annotated(checker.conclude()),
      };
    },
  };
}

/** The verdict stays: a duplicate may have another cause too. */
function annotated(checks: readonly CheckResult[]): readonly CheckResult[] {
  return checks.map((check) => {
    if (check.name !== SYMPTOM || check.verdict !== 'invalid') return check;
    const remark = ` (a known cause: ${DEFECT}; ${REMEDY})`;
    const { cause, message } = check;
    return { ...check, cause: cause + remark, ...(message && { message: [...message, remark] }) };
  });
}
