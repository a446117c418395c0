/** Compares two runs or two soaks: their set-up, their failures, and their figures. */

import type { Figure, FigureCondition } from '../../checker/figures.ts';
import type { BreachCounts } from '../../checker/quota/breach-counts.ts';
import { type PressureCounts, verificationEndings } from '../../checker/quota/pressure-counts.ts';
import type { ComparedSide, ComparedVerification, ResultComparison } from '../model/comparison.ts';
import { compareFailures, type FailuresOfResult } from './compare-failures.ts';
import { compareFigures, type FigureRules, SIGNIFICANCE } from './compare-figures.ts';
import { type TestedScope, whyNotShown } from './could-show.ts';
import type { SampledRun } from './sampled-run.ts';

/** A stored result, as far as it is compared. */
export interface ComparedResult extends FailuresOfResult, TestedScope {
  readonly kind: ResultComparison['kind'];
  readonly side: ComparedSide;
  readonly setup: readonly SetupEntry[];
  readonly runs: readonly SampledRun[];
  /** Only of a ledger run: the counters of its memory. */
  readonly memory?: PressureCounts | undefined;
}

export interface SetupEntry {
  readonly name: string;
  readonly value: string;
  /** `generator`: it decides which settings a seed of a soak gets. */
  readonly role?: 'load' | 'probe' | 'machine' | 'generator';
}

/** Memory grows with the length of a run. Up to this ratio, that is no clear change. */
const SIMILAR_LENGTH = 1.2;

/** @param level the significance level for all figures together */
export function compareResults(
  a: ComparedResult,
  b: ComparedResult,
  level: number = SIGNIFICANCE,
): ResultComparison {
  const differences = differencesOf(a, b);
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
    setup: withoutImpliedPlan(differences).map(({ role: _, ...difference }) => difference),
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
  const peaks = length ? 'peaks of memory' : "the peaks of the servers' memory";
  const figures = `${peaks} and the percentages of all quota breaches`;
  return `The workloads differ ${ways.filter(Boolean).join(' and ')}, so ${figures} are left out.`;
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

function differencesOf(a: ComparedResult, b: ComparedResult) {
  const valueIn = ({ setup }: ComparedResult, wanted: string): string =>
    setup.find(({ name }) => name === wanted)?.value ?? '';
  const roles = new Map([...b.setup, ...a.setup].map(({ name, role }) => [name, role]));
  return [...roles]
    .map(([name, role]) => ({ name, role, a: valueIn(a, name), b: valueIn(b, name) }))
    .filter((one) => one.a !== one.b)
    .sort((x, y) => placeOf(x.name) - placeOf(y.name));
}

/** A digest of the fault plan tells nothing new if the seeds or the listed faults differ. */
function withoutImpliedPlan<T extends { readonly name: string }>(differences: readonly T[]): T[] {
  const isImplied = differences.some(({ name }) => IMPLY_ANOTHER_PLAN.includes(name));
  return differences.filter(({ name }) => !isImplied || name !== 'fault plan');
}

const IMPLY_ANOTHER_PLAN = ['seed', 'faults', 'kinds of fault'];

/** The settings come between these. */
const FIRST = ['version', 'commit', 'Wavetank', 'case'];
const LAST = ['faults', 'kinds of fault', 'fault plan', 'machine'];

function placeOf(name: string): number {
  return FIRST.includes(name) ? FIRST.indexOf(name) - FIRST.length : LAST.indexOf(name) + 1;
}

/** Two soaks are paired seed by seed if most seeds of the smaller one are in both. */
function designOf(
  a: ComparedResult,
  b: ComparedResult,
  hasSameSettings: boolean,
): [readonly SampledRun[], readonly SampledRun[], FigureRules['design']] {
  const asOneSeed = ({ runs }: ComparedResult) => runs.map((run) => ({ ...run, seed: '' }));
  if (b.kind === 'run') return [asOneSeed(a), asOneSeed(b), 'paired'];
  const seeds = new Set(a.runs.map(({ seed }) => seed));
  const common = b.runs.filter(({ seed }) => seeds.has(seed)).length;
  const isPaired = hasSameSettings && 2 * common > Math.min(a.runs.length, b.runs.length);
  return [a.runs, b.runs, isPaired ? 'paired' : 'independent'];
}
