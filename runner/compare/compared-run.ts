import { count } from '../../base/counted.ts';
import { figuresOf } from '../../checker/figures/compared.ts';
import { countsAsFault } from '../../nemesis/faults/fault-kinds.ts';
import type { ComparedResult } from '../../reports/comparison/compare.ts';
import { failuresOfRun } from '../../reports/failures/of-run.ts';
import { harmsOf } from '../../reports/failures/rank.ts';
import { countersOf } from '../../reports/model/result-counters.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import { isNotExercised } from '../../reports/summary/check-counts.ts';
import { targetName } from '../../reports/wording/target-name.ts';
import { describeFaultPlan, entriesOfSettings, entriesOfVersions } from './setup.ts';

export function comparedRun(report: RunReport): ComparedResult {
  const { summary, configuration, versions, phases } = report;
  const { runDir: folder, verdict, seed, violations = [] } = summary;
  const version = summary.servers?.versions.join(', ') || targetName(summary);
  const faults = report.faults.filter(countsAsFault).map(({ fault }) => fault);
  const isSimulated = summary.hash !== '' || summary.lostTrace === true;
  // The seed generates the probe's queries, and those set the peak of a simulated server.
  const isProbeOfSeed =
    isSimulated &&
    configuration.some(({ name, value }) => name === 'quota-probe' && value === 'on');
  const safety = phases.find(({ name }) => name === 'safety');
  // The times of a reported plan include the set-up, whose length differs between builds.
  const startUs = safety?.fromUs ?? 0;
  const plan = report.plan.map((fault) => {
    return { ...fault, atUs: fault.atUs - startUs, untilUs: fault.untilUs - startUs };
  });
  return {
    kind: 'run',
    side: { folder, verdict, title: `${summary.case} on ${targetName(summary)}, seed ${seed}` },
    setup: [
      ...entriesOfVersions(version, versions),
      { name: 'seed', value: seed, ...(isProbeOfSeed && { role: 'probe' }) },
      ...entriesOfSettings([{ name: 'case', value: summary.case }, ...configuration]),
      { name: 'faults', value: `${count(faults.length)} injected` },
      { name: 'kinds of fault', value: [...new Set(faults)].sort().join(', ') },
      { name: 'fault plan', value: describeFaultPlan(plan) },
    ],
    isSimulated,
    lengthUs: safety === undefined ? 0 : safety.untilUs - safety.fromUs,
    tested: {
      cases: verdict === 'unknown' ? [] : [summary.case],
      hasFaults: faults.length > 0,
      idleChecks: report.checks
        .filter((one) => one.verdict === 'unknown' || isNotExercised(one))
        .map(({ name }) => name),
    },
    // The lack of a verdict, as after an interrupt, is no failure of what the run has tested.
    failures: failuresOfRun(violations.filter(({ harm }) => harm !== undefined)).map((own) => {
      const [{ check, cause }] = own;
      return { check, cause, violations: own, harms: harmsOf([own]), count: 1 };
    }),
    expected: violations.filter(({ isExpected }) => isExpected),
    memory: countersOf(summary).memory,
    runs: [{ seed, case: summary.case, figures: figuresOf(countersOf(summary)) }],
  };
}
