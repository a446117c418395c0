import { basename, join } from 'node:path';
import { counted } from '../../base/counted.ts';
import { compose } from '../../checker/checker.ts';
import { isBreaching } from '../../checker/contract/execution.ts';
import { hasComparedSpill } from '../../checker/quota/sweep.ts';
import { NO_SPILL_COMPARED, SWEEP_CHECKS } from '../../checker/quota/sweep-checks.ts';
import { textOfRule } from '../../checker/rows/catalogue.ts';
import type { QuotaReport } from '../../reports/model/quota-sweep.ts';
import { SWEEPS, writeSweep } from '../../runner/report/saved-sweep.ts';
import { warn } from '../../runner/run/warn.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { newFolder } from '../../runner/store/make-folder.ts';
import { StoreError } from '../../runner/store/store-error.ts';

type Facts = Omit<QuotaReport, 'schema' | 'verdict' | 'exitCode' | 'cause' | 'rules' | 'report'>;

export function composeQuotaReport(facts: Facts): QuotaReport {
  const { targets } = facts;
  const checks = targets.flatMap(({ server, checks }) =>
    checks.map((check) => {
      return targets.length === 1 ? check : { ...check, cause: `${server}: ${check.cause}` };
    }),
  );
  const { verdict, cause } = compose(checks);
  const breaches = targets.flatMap(({ executions }) => executions).filter(isBreaching);
  const isAnyExpected = targets.some(({ findings = [] }) => findings.length > 0);
  const without = targets.filter(({ executions }) => !hasComparedSpill(executions));
  const where =
    without.length < targets.length ? ` on ${without.map((one) => one.server).join(', ')}` : '';
  const gap = without.length === 0 ? '' : `, but ${NO_SPILL_COMPARED}${where}`;
  return {
    schema: 'wavetank.quota/1',
    verdict,
    exitCode: EXIT[verdict],
    cause:
      cause ||
      `no ${isAnyExpected ? 'unexpected ' : ''}violation was found in ${counted(breaches.length, 'quota breach')}${gap}`,
    ...facts,
    rules: Object.fromEntries(SWEEP_CHECKS.map((name) => [name, textOfRule(name)])),
    report: '',
  };
}

/** Saves it in `<out>/quota/<time>-<file>/`. If that fails, the result must still be printed. */
export function saveQuotaReport(out: string, report: QuotaReport): QuotaReport {
  const name = basename(report.file, '.sql')
    .replaceAll(/[^\w.-]+/g, '-')
    .slice(0, 40);
  try {
    return writeSweep(newFolder(join(out, SWEEPS), name, report.startedAt), report);
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    warn(error.message);
    return report.verdict === 'valid' ? { ...report, exitCode: EXIT.crashed } : report;
  }
}
