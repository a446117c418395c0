import { countCases, describeHarms, renderSuite, type TestCase } from '../../reports/ci/junit.ts';
import { joined } from '../../reports/terminal/terminal.ts';
import { headlineLines } from '../../reports/text/evidence-text.ts';
import { withDefects } from '../../reports/wording/target-name.ts';
import { signed } from '../../reports/wording/wording.ts';
import type { SeedResult } from '../../runner/soak/folder/seed-result.ts';
import type { SoakPlan } from '../../runner/soak/folder/soak-record.ts';
import { entryOfSeed, labelOfEntry } from '../../runner/soak/scenarios/planned.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { leadOfSoak, rowsOfSoak } from '../../runner/soak/summary/soak-rows.ts';
import type { SoakSummary } from '../../runner/soak/summary/soak-summary.ts';

/**
 * The lines of a soak as JUnit XML, with one test case per seed and per scenario.
 *
 * @param summary the totals of `results`, which are then read only once
 */
export function renderSoakJunit(
  report: SoakReport,
  results: Iterable<SeedResult>,
  { seeds, verdicts, expected }: SoakSummary,
  plan?: SoakPlan,
): Iterable<string> {
  const tolerated = new Set(report.tolerance?.exceeded === false ? report.tolerance.seeds : []);
  const ofPlan = planCases(report);
  function* cases(): Generator<TestCase> {
    yield* ofPlan;
    for (const result of results) {
      const entry = plan && entryOfSeed(plan, result.seed);
      const own = testCaseOf(report, result, tolerated.has(result.seed));
      yield entry ? { ...own, name: `${labelOfEntry(entry)}: ${own.name}` } : own;
    }
  }
  const { tests, failures, errors } = countCases(ofPlan);
  const counts = {
    tests: tests + seeds,
    failures: failures + verdicts.invalid,
    errors: errors + verdicts.unknown - tolerated.size,
    skipped: expected.validSeeds + tolerated.size,
  };
  return renderSuite(
    `wavetank.soak.${report.case}`,
    cases(),
    { ...counts, time: report.wallSeconds, timestamp: report.startedAt },
    [
      ['target', report.target],
      ...(report.seededDefects ?? []).map((name) => ['seeded-defect', name] as const),
    ],
    { title: joined([signed(report.verdict), leadOfSoak(report)], ': '), rows: rowsOfSoak(report) },
  );
}

/** Seeds that all passed must not look green if the soak lacks some of its planned work. */
function planCases({ scenarios = [], verdict, cause, failures }: SoakReport): TestCase[] {
  const isExplained = [...scenarios, ...failures.filter(({ isTolerated }) => !isTolerated)].some(
    (one) => one.verdict !== 'valid',
  );
  const parts = [
    // A failed seed has its own test case, so its scenario would count the failure twice.
    ...scenarios
      .filter((one) => one.verdict !== 'invalid')
      .map((one) => ({ ...one, name: `scenario ${one.name}` })),
    ...(verdict === 'valid' || isExplained ? [] : [{ name: 'soak', verdict, cause }]),
  ];
  return parts.map((one) => {
    return {
      name: one.name,
      verdict: one.verdict,
      type: one.verdict,
      message: one.cause,
      details: [],
    };
  });
}

function testCaseOf(report: SoakReport, result: SeedResult, isTolerated: boolean): TestCase {
  const { seed, verdict, outcome, check, cause, command, runDir } = result;
  return {
    name: `seed ${seed}`,
    verdict,
    type: outcome,
    message: `${check}: ${cause}`,
    time: result.wallSeconds,
    details: [
      describeHarms(result.violations),
      ...headlineLines(result.headline),
      describeExpected(result),
      `target: ${withDefects(result.target ?? report.target, report.seededDefects)}`,
      `run it again: ${command}`,
      runDir && `saved run: ${runDir}`,
    ],
    ...(verdict === 'valid' && result.expected && { skipped: describeExpected(result) }),
    // An error would turn the build red in CI systems that read this file.
    ...(isTolerated && { verdict: 'valid', skipped: `unknown: ${check}: ${cause}` }),
  };
}

function describeExpected({ expected }: Pick<SeedResult, 'expected'>): string {
  return expected === undefined ? '' : `expected: ${expected.join('; ')}`;
}
