import { counted } from '../../base/counted.ts';
import type { ComparedResult, SetupEntry } from '../../reports/comparison/compare.ts';
import type { SampledRun } from '../../reports/comparison/sampled-run.ts';
import { entriesOfSettings, entriesOfVersions } from '../compare/setup.ts';
import { labelOf } from '../settings/case-name.ts';
import { printed } from '../settings/replay-command.ts';
import { SETTING_LIST } from '../settings/settings.ts';
import { targetOf } from '../settings/target.ts';
import type { SoakFolder, SoakPlan } from './soak-folder.ts';
import type { SoakReport } from './soak-report.ts';

export function comparedSoak(
  { path: folder, record }: SoakFolder,
  report: SoakReport,
  runs: readonly SampledRun[],
): ComparedResult {
  const { plan, versions, seeds } = record;
  const title = `${report.case} on ${report.target}, ${counted(report.seeds.done, 'seed')}`;
  return {
    kind: 'soak',
    side: { folder, verdict: report.verdict, title },
    setup: [
      ...entriesOfVersions(report.target, versions),
      { name: 'seeds', value: seeds },
      ...setupOfPlan(plan),
    ],
    ...conditionsOf(plan),
    failures: report.failures,
    expected: report.expectedViolations ?? [],
    runs,
  };
}

/** Soaks with the same key have comparable figures, on one machine. */
export function loadKeyOf(plan: SoakPlan): string {
  const load = setupOfPlan(plan).filter(({ role }) => role === 'load');
  return JSON.stringify([load, conditionsOf(plan)]);
}

function conditionsOf({ swarm }: SoakPlan): Pick<ComparedResult, 'isSimulated' | 'lengthUs'> {
  const { pins, runTime } = swarm;
  return { isSimulated: targetOf(pins).isSimulated, lengthUs: pins.runTimeUs ?? runTime.toUs };
}

function setupOfPlan({ case: caseName, swarm }: SoakPlan): SetupEntry[] {
  const { pins, nemeses, faults, draws = 1, cores } = swarm;
  const settings = SETTING_LIST.flatMap(([name, { flag }]) =>
    pins[name] === undefined ? [] : { name: flag, value: printed(name, pins[name]) },
  );
  const generator = `version ${draws}${cores === undefined ? '' : ` for ${counted(cores, 'core')}`}`;
  const planned = faults && counted(faults.length, 'planned fault');
  return [
    ...entriesOfSettings([{ name: 'case', value: labelOf(caseName) }, ...settings]),
    { name: 'generator', value: generator, role: 'generator' },
    { name: 'faults', value: planned ?? (pins.nemeses ?? nemeses).join(', ') },
  ];
}
