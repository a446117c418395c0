/** Compares two runs or two soaks: their set-up, their failures, and their figures. */

import type { Figure, FigureCondition } from '../../checker/figures/compared.ts';
import type { BreachCounts } from '../../checker/quota/breach-counts.ts';
import { type PressureCounts, verificationEndings } from '../../checker/quota/pressure-counts.ts';
import type { ComparedSide, ComparedVerification, ResultComparison } from '../model/comparison.ts';
import type { ScenarioResult } from '../model/scenario-result.ts';
import { compareFailures, type FailuresOfResult } from './compare-failures.ts';
import { compareFigures, type FigureRules, SIGNIFICANCE } from './compare-figures.ts';
import { differencesOf, type SetupEntry, shownDifferences } from './compare-setups.ts';
import { type TestedScope, whyNotShown } from './could-show.ts';
import type { SampledRun } from './sampled-run.ts';

/** A stored result, as far as it is compared. */
export interface ComparedResult extends FailuresOfResult, TestedScope {
  readonly kind: ResultComparison['kind'];
  readonly side: ComparedSide;
  readonly setup: readonly SetupEntry[];
  readonly runs: readonly SampledRun[];
  /** Only of a soak of scenarios. */
  readonly scenarios?: readonly Pick<ScenarioResult, 'name' | 'verdict'>[] | undefined;
  /** Only of a ledger run: the counters of its memory. */
  readonly memory?: PressureCounts | undefined;
}

/** Memory grows with the length of a run. Up to this ratio, that is no clear change. */
const SIMILAR_LENGTH = 1.2;

/** @param level the significance level for all figures together */
export function compareResults(
  a: ComparedResult,
  b: ComparedResult,
  level: number = SIGNIFICANCE,
): ResultComparison {
  const differences = differencesOf(a.setup, b.setup);
  const withRole = (role: SetupEntry['role']) => differences.filter((one) => one.role === role);
  const loads = withRole('load').map(({ name }) => name);
  const isReal = !a.isSimulated && !b.isSimulated;
  const differs: Record<FigureCondition, boolean> = {
    machine: isReal && withRole('machine').some((one) => one.a !== '' && one.b !== ''),
    probe: withRole('probe').length > 0,
    length: Math.max(a.lengthUs, b.lengthUs) > SIMILAR_LENGTH * Math.min(a.lengthUs, b.lengthUs),
  };
  const isSameLoad = loads.length === 0 && a.isSimulated === b.isSimulated;
  const isComparable = ({ dependsOn }: Figure): boolean =>
    isSameLoad && !dependsOn.some((condition) => differs[condition]);
  const hasSameSettings = isSameLoad && withRole('generator').length === 0;
  const [runsOfA, runsOfB, design] = designOf(a, b, hasSameSettings);
  const lacksMachine = [a, b].some(({ setup }) => !setup.some(({ role }) => role === 'machine'));
  return {
    schema: 'wavetank.comparison/1',
    kind: b.kind,
    a: a.side,
    b: b.side,
    setup: shownDifferences(differences),
    ...changedScenarios(a, b),
    failures: compareFailures(a, b, (violations) => whyNotShown(violations, a, b)),
    ...verificationsOf(a, b),
    figures: compareFigures(runsOfA, runsOfB, { design, level, isComparable }),
    notes: [
      a.isSimulated !== b.isSimulated &&
        'Only one result is simulated, so no figure is comparable.',
      loads.length > 0 && `The loads differ (${loads.join(', ')}), so no figure is comparable.`,
      isSameLoad && differs.machine && NOTES.machine,
      isSameLoad && (differs.probe || differs.length) && noteOnWorkloads(differs),
      isSameLoad && isReal && lacksMachine && NOTES.unknownMachine,
    ].filter((note) => note !== false),
  };
}

const NOTES = {
  machine:
    'The machines differ, so throughput, latency, downtime and the memory of the servers are ' +
    'not comparable.',
  unknownMachine: 'An earlier release did not record its machine, which is assumed to be the same.',
} as const;

function noteOnWorkloads({ probe, length }: Record<FigureCondition, boolean>): string {
  const ways = [
    length && 'in length',
    probe && 'in the queries that exceed a quota on purpose (--quota-probe)',
  ];
  return `The workloads differ ${ways.filter(Boolean).join(' and ')}, so not all figures of memory are comparable.`;
}

function changedScenarios(
  a: ComparedResult,
  b: ComparedResult,
): Pick<ResultComparison, 'scenarios'> {
  const scenarios = (b.scenarios ?? []).flatMap(({ name, verdict }) => {
    const before = a.scenarios?.find((one) => one.name === name)?.verdict ?? verdict;
    return before === verdict ? [] : { name, a: before, b: verdict };
  });
  return scenarios.length === 0 ? {} : { scenarios };
}

/** These counts need no test, and do not include the breaches that other queries provoke. */
function verificationsOf(
  { memory: a }: ComparedResult,
  { memory: b }: ComparedResult,
): Pick<ResultComparison, 'verification'> {
  if (!a?.verification || !b?.verification) return {};
  if (a.verification.total + b.verification.total === 0) return {};
  const sideOf = (counts: PressureCounts, breaches: BreachCounts): ComparedVerification => ({
    ...breaches,
    endings: verificationEndings(counts),
  });
  return { verification: { a: sideOf(a, a.verification), b: sideOf(b, b.verification) } };
}

/**
 * Two soaks are paired seed by seed if most seeds of the smaller one are in both. The simulation has
 * no noise, so if both results have the very same seeds, their values are exact.
 */
function designOf(
  a: ComparedResult,
  b: ComparedResult,
  hasSameSettings: boolean,
): [readonly SampledRun[], readonly SampledRun[], FigureRules['design']] {
  const seedsOf = ({ runs }: ComparedResult): string => String(runs.map(({ seed }) => seed).sort());
  if (a.isSimulated && b.isSimulated && hasSameSettings && seedsOf(a) === seedsOf(b))
    return [a.runs, b.runs, 'exact'];
  const asOneSeed = ({ runs }: ComparedResult) => runs.map((run) => ({ ...run, seed: '' }));
  if (b.kind === 'run') return [asOneSeed(a), asOneSeed(b), 'paired'];
  const seeds = new Set(a.runs.map(({ seed }) => seed));
  const common = b.runs.filter(({ seed }) => seeds.has(seed)).length;
  const isPaired = hasSameSettings && 2 * common > Math.min(a.runs.length, b.runs.length);
  return [a.runs, b.runs, isPaired ? 'paired' : 'independent'];
}
