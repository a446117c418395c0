/** The migrations of `report.json`, which a run, a sweep and a reproduction each have. */
import { compose } from '../../../checker/checker.ts';
import { textOfRule } from '../../../checker/rows/catalogue.ts';
import { countPerformance, PERFORMANCE } from '../../../checker/rows/performance.ts';
import type { QuotaReport } from '../../../reports/model/quota-sweep.ts';
import type { Reproduction } from '../../../reports/model/reproduction.ts';
import type { RunReport } from '../../../reports/model/run-report.ts';
import type { RunOptions } from '../../settings/options.ts';
import { composeMeasurements } from '../measurements.ts';
import { findingToFormat2 } from './finding.ts';
import { withParsedScripts } from './record.ts';
import {
  type SummaryOfFormat1,
  summaryToFormat2,
  type VersionsOfFormat1,
  versionsToFormat2,
} from './summary.ts';

/** 0.1.0 wrote no rules and commands, and in place of a headline only the deciding cause. */
interface ReportOfFormat1
  extends Omit<RunReport, 'rules' | 'commands' | 'summary' | 'versions'>,
    Partial<Pick<RunReport, 'rules' | 'commands'>> {
  readonly summary: SummaryOfFormat1;
  readonly versions: VersionsOfFormat1;
}

export function reportToFormat2(saved: ReportOfFormat1): RunReport {
  const { verdict, check, cause } = compose(saved.checks);
  const rules = Object.fromEntries(saved.checks.map(({ name }) => [name, textOfRule(name)]));
  const report: RunReport = {
    ...(verdict !== 'valid' && {
      headline: { sentence: cause, violated: check, rule: textOfRule(check) },
    }),
    commands: [{ purpose: 'Run it again', command: saved.replayCommand }],
    ...saved,
    versions: versionsToFormat2(saved.versions),
    summary: summaryToFormat2(saved.summary, saved),
    rules: { ...rules, ...saved.rules },
    ...(saved.contract && {
      contract: { ...saved.contract, findings: saved.contract.findings.map(findingToFormat2) },
    }),
  };
  return withPerformance(withCutShortNote(report));
}

/** Before 0.9.0, a run that an expected violation had cut short was valid, and so has no cause. */
function withCutShortNote(report: RunReport): RunReport {
  const complete = report.checks.find(({ name }) => name === 'run.complete');
  if (!complete?.isCutShort || complete.verdict !== 'valid') return report;
  const gap = 'An expected violation of an invariant ended the run early.';
  return { ...report, notChecked: [gap, ...report.notChecked] };
}

/** Up to 0.7.0, a run had no counters of its performance, but it had the data of its charts. */
function withPerformance(report: RunReport): RunReport {
  const { summary } = report;
  if (summary.counters[PERFORMANCE.name] !== undefined) return report;
  const performance = countPerformance(composeMeasurements(report));
  const counters = { ...summary.counters, [PERFORMANCE.name]: performance };
  return { ...report, summary: { ...summary, counters } };
}

export function sweepToFormat2(report: QuotaReport): QuotaReport {
  const targets = report.targets.map((target) =>
    target.findings ? { ...target, findings: target.findings.map(findingToFormat2) } : target,
  );
  return { ...report, targets };
}

export function reproductionToFormat2(report: Reproduction): Reproduction {
  const columns = report.columns.map((column) =>
    column.summary ? { ...column, summary: summaryToFormat2(column.summary) } : column,
  );
  return { ...report, columns };
}

export function reportToFormat3(saved: RunReport): RunReport {
  return saved.options
    ? { ...saved, options: withParsedScripts(saved.options as RunOptions) }
    : saved;
}
