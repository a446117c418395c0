import { count, counted } from '../../../base/counted.ts';
import { ALL_CASES } from '../../../cases/index.ts';
import { neverRan } from '../../../reports/summary/run-warnings.ts';
import { describeScenarios } from '../../../reports/wording/scenario-rows.ts';
import { withDefects } from '../../../reports/wording/target-name.ts';
import { describeSoakTime } from '../../../reports/wording/target-wording.ts';
import { factor } from '../../../reports/wording/wording.ts';
import { describeSeeds, isEndless } from '../folder/soak-seeds.ts';
import type { SoakReport } from './soak-report.ts';

type Statistic = readonly [name: string, value: string];

/** Inconclusive seeds that are listed; `summary.json` has all of them. */
const SEEDS_SHOWN = 50;
/** Unreached paths or points that are listed; `summary.json` has all of them. */
const NAMES_SHOWN = 12;

/** The example of a rare defect affects one seed in this many. */
const RARE = 1000;

export function caseOf(report: SoakReport): string {
  if (report.scenarios) return describeScenarios(report.scenarios.map(({ name }) => name));
  return report.case === ALL_CASES ? 'all cases' : report.case;
}

/** The target of a soak, with its seeded defects. */
export function testedBySoak({ target, seededDefects }: SoakReport): string {
  return withDefects(target, seededDefects);
}

/** `seeds 1..1000`. */
export function seedsOf({ seeds: { range } }: SoakReport): string {
  return describeSeeds(range);
}

/** `12 seeds, 70 h 10 min on the cluster's clock, 8 h 00 min of wall time`. */
export function extentOf(report: SoakReport): string {
  const { seeds } = report;
  const { done, endedEarly = 0 } = seeds;
  if (done === 0) return 'nothing was tested';
  // A seed that failed may have been killed before its final checks.
  const checks = seeds.outcomes.valid === done ? ', with all checks' : '';
  const early = endedEarly > 0 ? ` (${count(endedEarly)} ended early${checks})` : '';
  const times = describeSoakTime(report);
  return `${counted(done, 'seed')}${early}, ${times}`;
}

/** `soak of ledger on simulated TiDB v8.5.0`, with its seeded defects. */
export function subjectOfSoak(report: SoakReport): string {
  return `soak of ${caseOf(report)} on ${testedBySoak(report)}`;
}

function neverRanRows({ dimensions }: SoakReport): Statistic[] {
  const names = neverRan(dimensions);
  return names.length === 0 ? [] : [['never completed', names.join(', ')]];
}

const ENDINGS = {
  complete: '',
  time: ', until the time limit',
  failure: ', until the first failure',
  stopped: ', interrupted',
  damaged: ', with damaged files',
  failed: ', aborted',
};

/** The statistics of a soak, for the terminal, the page and the job summary. */
export function summaryRows(report: SoakReport): Statistic[] {
  const { speedMedian, determinism, ending } = report;
  const { done, asked, range, outcomes } = report.seeds;
  const outOf = isEndless(range) || report.scenarios ? '' : ` of ${count(asked)} (${range})`;
  const seen = Object.entries(outcomes).filter(([, n]) => n > 0);
  const speed = `median ${factor(speedMedian)} wall time`;
  const { compared, mismatches } = determinism;
  const twice = `${counted(compared, 'seed')} run twice, ${count(mismatches)} with a different trace`;
  return [
    [
      'seeds',
      `${count(done)}${outOf}, ${report.scenarios ? caseOf(report) : report.case}${ENDINGS[ending]}`,
    ],
    ['outcomes', seen.map(([name, n]) => `${count(n)} ${name}`).join(', ') || 'none yet'],
    ...tolerated(report),
    ['time', `${describeSoakTime(report)}; ${speed}`],
    ...neverRanRows(report),
    ...reachabilityRows(report),
    ['nemeses', nemeses(report)],
    ['determinism', determinism.asked ? twice : 'not checked (--check-determinism)'],
    ['failure rate', bound(report)],
  ];
}

function reachabilityRows({ reachability, seeds: { done } }: SoakReport): Statistic[] {
  if (done === 0) return [];
  if (reachability === undefined) {
    return [['never reached', 'not recorded: it needs finished simulated runs of this release']];
  }
  const { seeds, neverReached, neverFired, rarePaths, faultPoints } = reachability;
  const { sqlCombinations } = reachability;
  const among = amongSeeds(seeds, done);
  return [
    ['never reached', `${missing(neverReached, rarePaths, 'rare path')}${among}`],
    ['never fired', `${missing(neverFired, faultPoints, 'fault point')}${among}`],
    ...(sqlCombinations === undefined ? [] : [sqlRow(sqlCombinations)]),
  ];
}

function sqlRow(combinations: Readonly<Record<string, number>>): Statistic {
  const missed = Object.keys(combinations).filter((name) => combinations[name] === 0);
  return ['SQL missed', missing(missed, combinations, 'operator edge case')];
}

function missing(names: readonly string[], all: object, noun: string): string {
  const total = Object.keys(all).length;
  if (names.length === 0) return `none of ${counted(total, noun)}`;
  if (names.length === total) return `all ${counted(total, noun)}`;
  const more = names.length > NAMES_SHOWN ? ', … (all in summary.json)' : '';
  const listed = `${names.slice(0, NAMES_SHOWN).join(', ')}${more}`;
  return `${count(names.length)} of ${counted(total, noun)}: ${listed}`;
}

function amongSeeds(seeds: number, done: number): string {
  return seeds < done ? ` (in the ${count(seeds)} of ${count(done)} seeds that recorded it)` : '';
}

function tolerated({ tolerance }: SoakReport): Statistic[] {
  if (tolerance === undefined || tolerance.seeds.length === 0) return [];
  const { seeds, allowed, percent } = tolerance;
  const more = seeds.length > SEEDS_SHOWN ? ', … (all in summary.json)' : '';
  const limit = `${count(allowed)} allowed by --max-unknown ${percent}%`;
  const listed = `${seeds.slice(0, SEEDS_SHOWN).join(', ')}${more}`;
  return [['unknown', `${counted(seeds.length, 'seed')}, ${limit}: ${listed}`]];
}

function nemeses({ nemeses: { none = 0, ...generated } }: SoakReport): string {
  const kinds = Object.entries(generated).sort(([, a], [, b]) => a - b);
  const without = `none in ${counted(none, 'seed')}`;
  const [rarest] = kinds;
  if (rarest === undefined) return without;
  const [name, n] = rarest;
  const rare = `the rarest ${name} in ${counted(n, 'seed')}`;
  const some = `${counted(kinds.length, 'kind')} used, ${rare}`;
  return none === 0 ? some : `${without}; ${some}`;
}

function bound({ bound: { judged, failures, rateBelow } }: SoakReport): string {
  if (judged === 0) return 'none: no seed was valid or invalid';
  const seen = `${count(failures)} of ${counted(judged, 'seed')} failed`;
  if (rateBelow === undefined) return `${seen}, which is ${percent(failures / judged)}`;
  if (rateBelow >= 1) return `${seen}: too few seeds to bound the failure rate`;
  const missed = `a defect that affects 1 seed in ${count(RARE)} would be missed with probability`;
  return (
    `${seen}: with 95 % confidence fewer than ${percent(rateBelow)} of the seeds fail; ` +
    `${missed} ${percent((1 - 1 / RARE) ** judged)}`
  );
}

function percent(share: number): string {
  return `${Number((share * 100).toPrecision(2))} %`;
}
