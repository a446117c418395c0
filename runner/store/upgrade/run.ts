/**
 * This folder turns the files of older releases into today's data, when they are loaded. No code
 * outside `runner/store/` knows about earlier releases of Wavetank.
 *
 * What a release did not record stays absent, because zero would be a false count:
 *
 * - up to 0.2.0: coverage, the counts of checks, evidence, sequences and leader waits;
 * - up to 0.3.0: interrupts, and the name of an application;
 * - up to 0.4.0: the causes of errors, remarks, a seed's further failures and `servers`;
 * - up to 0.5.0: timestamps, and the target of a seed.
 */

import { capabilitiesOf } from '../../../cases/index.ts';
import { compose } from '../../../checker/checker.ts';
import { textOfRule } from '../../../checker/rows/catalogue.ts';
import { countOthers } from '../../../checker/rows/faults.ts';
import type { QuotaReport } from '../../../reports/model/quota-sweep.ts';
import type { RunReport, Versions } from '../../../reports/model/run-report.ts';
import type { RunSummary, SummaryCheck } from '../../../reports/model/run-summary.ts';
import { withVerdictCounts } from '../../../reports/summary/result-counters.ts';
import type { CaseOverrides, RunOptions } from '../../settings/options.ts';
import { targetOf } from '../../settings/target.ts';
import { type CheckedRun, violationsOfRun, withTracedCause } from '../../signatures/violations.ts';
import { acceptableOf } from '../acceptable.ts';
import { countersIn } from './counters.ts';
import { upgradedFinding } from './finding.ts';

/** A run is repeated with the defaults of its trace version. */
export function upgradedOptions(options: RunOptions, { trace = 1 }: Versions): RunOptions {
  const { verifiesTransfers: isLedger, searchesMemory } = capabilitiesOf(options.case);
  const hadOtherTable = isLedger && trace < 6 && options.preset === 'oom';
  const hadBasicSearch = isLedger ? trace >= 4 && trace < 8 : searchesMemory && trace < 7;
  // 0.5.0 saved this in the runs that it shrank from older ones.
  const { hasBasicSearch = hadBasicSearch, ...known }: RunOptions & { hasBasicSearch?: boolean } =
    options;
  const ofSimulation: CaseOverrides = {
    ...(hadOtherTable && { primaryKey: 'default' }),
    ...(hasBasicSearch && { search: 'basic' }),
  };
  const defaults: CaseOverrides = {
    ...(isLedger && trace < 4 && { quotaProbe: 'off' }),
    ...(targetOf(options).isSimulated && ofSimulation),
  };
  return { ...known, caseOverrides: { ...defaults, ...options.caseOverrides } };
}

/**
 * Up to 0.7.0, a summary had no list of violations, and no counters.
 *
 * @param report has more of each violation than its summary
 */
export function upgradedSummary(stored: RunSummary, report?: SavedReport): RunSummary {
  if (stored.counters !== undefined || stored.violations !== undefined) return stored;
  const summary = withDecidingCheck(stored);
  const { coverage, faults = [], errors, headline, unexpected } = summary;
  const ofSummary = summary.checks.map(asResult);
  const checks = ofSummary.map((own) => {
    const reported = report?.checks.find(({ name }) => name === own.name);
    return reported?.rule === undefined ? own : reported;
  });
  const violations = withTracedCause(violationsOfRun({ ...summary, checks }), headline);
  const own = coverage && countersIn(coverage);
  const outgrownAtUs = report?.remarks?.outgrownAtUs;
  const unexplained = errors?.unexplained.map(({ code, count }) => [code, count]) ?? [];
  const counters = own && {
    ...own,
    memory: { ...own.memory, ...(outgrownAtUs !== undefined && { outgrownAtUs }) },
    faults: { ...own.faults, ...countOthers(faults) },
    ...(own.errors && { errors: { ...own.errors, unexplained: Object.fromEntries(unexplained) } }),
  };
  return {
    ...summary,
    ...(violations.length > 0 && { violations }),
    ...acceptableOf(unexpected, violations),
    ...(counters && { counters: withVerdictCounts(counters, checks) }),
  };
}

/** A summary has only the ids of a check's further rules. */
function asResult({ alsoViolated = [], ...check }: SummaryCheck): CheckedRun['checks'][number] {
  const others = alsoViolated.map((rule) => ({ rule, cause: `${rule} was violated` }));
  return { ...check, ops: [], alsoViolated: others } as CheckedRun['checks'][number];
}

/** Before 0.4.0, a summary had only a copy of the deciding check's cause, and no rule. */
function withDecidingCheck(summary: RunSummary): RunSummary {
  const { check, verdict, cause, checks, headline } = summary;
  if (check !== undefined) return summary;
  const deciding = checks.find((one) => one.verdict === verdict && one.cause === cause);
  const [invariant] = deciding?.name === 'cluster.invariants' ? cause.split(':') : [];
  const rule = headline?.evidence ? (headline.evidence.subRule ?? headline.violated) : invariant;
  return {
    ...summary,
    check: deciding?.name ?? '',
    checks: checks.map((one) =>
      one === deciding && verdict === 'invalid' && rule ? { rule, ...one } : one,
    ),
  };
}

type AddedField = 'rules' | 'commands';
export type SavedReport = Omit<RunReport, AddedField> & Partial<Pick<RunReport, AddedField>>;

/** 0.1.0 wrote no rules and commands, and in place of a headline only the deciding cause. */
export function upgradedReport(saved: SavedReport): RunReport {
  const { verdict, check, cause } = compose(saved.checks);
  const rules = Object.fromEntries(saved.checks.map(({ name }) => [name, textOfRule(name)]));
  return {
    ...(verdict !== 'valid' && {
      headline: { sentence: cause, violated: check, rule: textOfRule(check) },
    }),
    commands: [{ purpose: 'Run it again', command: saved.replayCommand }],
    ...saved,
    summary: upgradedSummary(saved.summary, saved),
    rules: { ...rules, ...saved.rules },
    ...(saved.contract && {
      contract: { ...saved.contract, findings: saved.contract.findings.map(upgradedFinding) },
    }),
  };
}

export function upgradedSweep(report: QuotaReport): QuotaReport {
  const targets = report.targets.map((target) =>
    target.findings ? { ...target, findings: target.findings.map(upgradedFinding) } : target,
  );
  return { ...report, targets };
}
