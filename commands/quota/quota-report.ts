import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { counted } from '../../base/counted.ts';
import { compose } from '../../checker/checker.ts';
import { hasComparedSpill, isBreaching } from '../../checker/quota/sweep.ts';
import { NO_SPILL_COMPARED, SWEEP_CHECKS } from '../../checker/quota/sweep-checks.ts';
import type { QuotaReport } from '../../reports/model/quota-sweep.ts';
import { renderQuotaHtml } from '../../reports/quota-html.ts';
import { textOf } from '../../rules/catalogue/index.ts';
import { warn } from '../../runner/run/warn.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { newFolder } from '../../runner/store/make-folder.ts';
import { FILES } from '../../runner/store/run-folder.ts';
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
  const without = targets.filter(({ executions }) => !hasComparedSpill(executions));
  const where =
    without.length < targets.length ? ` on ${without.map((one) => one.server).join(', ')}` : '';
  const gap = without.length === 0 ? '' : `, but ${NO_SPILL_COMPARED}${where}`;
  return {
    schema: 'wavetank.quota/1',
    verdict,
    exitCode: EXIT[verdict],
    cause: cause || `no violation was found in ${counted(breaches.length, 'quota breach')}${gap}`,
    ...facts,
    rules: Object.fromEntries(SWEEP_CHECKS.map(({ name, rule }) => [name, textOf(rule)])),
    report: '',
  };
}

/** Saves it in `<out>/quota/<time>-<file>/`. If that fails, the result must still be printed. */
export function saveQuotaReport(out: string, report: QuotaReport): QuotaReport {
  const name = basename(report.file, '.sql')
    .replaceAll(/[^\w.-]+/g, '-')
    .slice(0, 40);
  try {
    const folder = newFolder(join(out, 'quota'), name, report.startedAt);
    const saved = { ...report, report: join(folder, FILES.html) };
    StoreError.guard(folder, () => {
      writeFileSync(join(folder, FILES.report), `${JSON.stringify(saved, null, 2)}\n`);
      writeFileSync(saved.report, renderQuotaHtml(saved));
    });
    return saved;
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    warn(error.message);
    return report.verdict === 'valid' ? { ...report, exitCode: EXIT.crashed } : report;
  }
}
