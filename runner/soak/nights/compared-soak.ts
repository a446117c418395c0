import { counted } from '../../../base/counted.ts';
import { span } from '../../../base/virtual-time.ts';
import type { ComparedResult } from '../../../reports/comparison/compare.ts';
import type { SetupEntry } from '../../../reports/comparison/compare-setups.ts';
import type { SampledRun } from '../../../reports/comparison/sampled-run.ts';
import type { FailureGroup } from '../../../reports/model/failure-group.ts';
import type { CombinationResult } from '../../../reports/model/scenario-result.ts';
import { describeFaultPlan, entriesOfSettings, entriesOfVersions } from '../../compare/setup.ts';
import { isCodeFile, labelOf } from '../../settings/case-name.ts';
import { printed } from '../../settings/replay-command.ts';
import { SETTING_LIST } from '../../settings/settings.ts';
import { targetOf } from '../../settings/target.ts';
import type { SoakFolder } from '../folder/soak-folder.ts';
import type { SoakPlan } from '../folder/soak-record.ts';
import { describeSeeds } from '../folder/soak-seeds.ts';
import { type Entry, entriesOf, labelOfEntry } from '../scenarios/planned.ts';
import type { SoakReport } from '../summary/soak-report.ts';
import { caseOf } from '../summary/soak-totals.ts';
import type { RunTimeRange } from '../swarm-run-time.ts';

/** @param entry the combination that `runs` belong to, if it is compared alone */
export function comparedSoak(
  { path: folder, record }: SoakFolder,
  report: SoakReport,
  runs: readonly SampledRun[],
  entry?: Entry,
): ComparedResult {
  const { plan, seeds } = entry ?? record;
  const { versions } = record;
  const subject = report.scenarios ? caseOf(report) : report.case;
  const title = entry
    ? `scenario ${labelOfEntry(entry)}`
    : `${subject} on ${report.target}, ${counted(report.seeds.done, 'seed')}`;
  const isOwn = ({ scenarios }: FailureGroup): boolean =>
    entry === undefined || scenarios?.includes(entry.scenario.name) === true;
  return {
    kind: 'soak',
    side: {
      folder,
      verdict: entry ? (resultOf(entry, report)?.verdict ?? 'unknown') : report.verdict,
      title,
    },
    scenarios: entry ? undefined : report.scenarios,
    setup: [
      ...entriesOfVersions(report.target, versions),
      { name: 'seeds', value: describeSeeds(seeds).replace('seeds ', '') },
      ...setupOfPlan(plan),
    ],
    ...conditionsOf(plan),
    tested: testedBy(report),
    failures: report.failures.filter(isOwn),
    expected: report.expectedViolations ?? [],
    runs,
  };
}

export function resultOf(
  { scenario, seeds }: Entry,
  { scenarios = [] }: SoakReport,
): CombinationResult | undefined {
  const own = scenarios.find(({ name }) => name === scenario.name);
  return own?.combinations.find(({ range }) => range === seeds);
}

function testedBy({
  bound,
  searched,
  coverage,
  ending,
  ...report
}: SoakReport): ComparedResult['tested'] {
  // A damaged soak may have lost the very failure.
  const hasVerdict = bound.judged > 0 && (ending !== 'damaged' || bound.failures > 0);
  const recorded = Object.keys(searched?.cases ?? {});
  const cases = recorded.length > 0 ? recorded : [report.case];
  return {
    cases: hasVerdict ? cases : [],
    hasFaults: searched?.faults !== 0,
    idleChecks: coverage?.notExercised ?? [],
  };
}

/** Soaks with the same key have the same load and faults, and form one trend. */
export function loadKeyOf(plan: SoakPlan): string {
  const load = setupOfPlan(plan).filter(({ role }) => role === 'load');
  // Only the faults that the user chose count, because a release may add to the default ones.
  const { faults, pins } = plan.swarm;
  const chosen = faults ? describeFaultPlan(faults) : pins.nemeses?.toSorted();
  return JSON.stringify([load, chosen, conditionsOf(plan)]);
}

function conditionsOf({ swarm }: SoakPlan): Pick<ComparedResult, 'isSimulated' | 'lengthUs'> {
  const { pins, runTime } = swarm;
  return { isSimulated: targetOf(pins).isSimulated, lengthUs: pins.runTimeUs ?? runTime.toUs };
}

/** Every part of the plan has an entry, so two set-ups are the same only if their plans are. */
function setupOfPlan(plan: SoakPlan): SetupEntry[] {
  const { case: caseName, swarm, checkDeterminism } = plan;
  const {
    pins,
    nemeses,
    faults,
    generatorVersion = 1,
    cores,
    runTime,
    searchTime,
    ...rest
  } = swarm;
  const {
    allowsMix,
    notInMix = [],
    application,
    keepsPreset,
    isExact,
    fixedSeed = '',
    ...others
  } = rest;
  // A new field of the plan does not compile until it has an entry. The version has these two.
  others satisfies Record<Exclude<keyof typeof others, 'product' | 'version'>, never>;
  const settings = SETTING_LIST.flatMap(([name, { flag }]) =>
    pins[name] === undefined ? [] : { name: flag, value: printed(name, pins[name]) },
  );
  const generator = `version ${generatorVersion}${cores === undefined ? '' : ` for ${counted(cores, 'core')}`}`;
  const planned = faults && counted(faults.length, 'planned fault');
  const ranges = [runTime, searchTime ?? []].flat().map(describeRange);
  const ofGenerator = {
    generator,
    'generated load': keepsPreset || isExact ? 'none' : '',
    'fixed seed': fixedSeed,
    faults: planned ?? (pins.nemeses ?? nemeses).join(', '),
    'fault plan': faults ? describeFaultPlan(faults) : '',
    mix: allowsMix ? ['allowed', ...notInMix.map((name) => `without ${name}`)].join(', ') : '',
    'generated run times': pins.runTimeUs === undefined ? ranges.join('; ') : '',
  };
  return [
    ...entriesOfSettings([{ name: 'case', value: labelOf(caseName) }, ...settings]),
    ...Object.entries(ofGenerator).map(
      ([name, value]): SetupEntry => ({ name, value, role: 'generator' }),
    ),
    { name: 'case file', value: isCodeFile(caseName) ? caseName : '' },
    { name: 'check-determinism', value: checkDeterminism ? 'on' : '' },
    { name: 'application', value: JSON.stringify(application) ?? '' },
    ...entriesOf(plan).flatMap((entry) =>
      setupOfPlan(entry.plan).map(({ name, value }) => ({ name, value, of: labelOfEntry(entry) })),
    ),
  ];
}

function describeRange({ fromUs, toUs }: RunTimeRange): string {
  return `${span(fromUs)} to ${span(toUs)}`;
}
