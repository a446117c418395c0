import { describeCoverage } from '../../reports/coverage.ts';
import { headlineLines } from '../../reports/text/evidence-text.ts';
import { describeNoReturn, formatRunSize } from '../../reports/text/shrink-text.ts';
import {
  joined,
  oneLine,
  painted,
  shortened,
  type TextOptions,
} from '../../reports/text/terminal.ts';
import { span } from '../../reports/virtual-time.ts';
import { count, counted, factor, signed } from '../../reports/wording.ts';
import type { FailureGroup, SoakReport } from './soak-report.ts';

/** Distinct failures that are shown; `summary.json` has all of them. */
export const FAILURES_SHOWN = 10;
/** Inconclusive seeds that are listed; `summary.json` has all of them. */
const SEEDS_SHOWN = 50;
/** Unreached paths or points that are listed; `summary.json` has all of them. */
const NAMES_SHOWN = 12;

/** The example of a rare defect affects one seed in this many. */
const RARE = 1000;

/**
 * The summary of a soak for a terminal: what was tested, each distinct failure with the command
 * that reproduces it, and last the verdict, the report and the next step. Ends with a newline.
 */
export function renderSoakText(report: SoakReport, options: TextOptions): string {
  const { verdict, cause, index, resume, failures } = report;
  const shown = failures.slice(0, FAILURES_SHOWN).map((group) => failure(group, options));
  shown.push(...moreFailures(report));
  const rows = summaryRows(report).map(([name, value]) => `${name.padEnd(15)}${oneLine(value)}`);
  const last = [painted(options, verdict, signed(verdict)), cause];
  if (index !== '') last.push(`report: ${index}`);
  if (resume !== '') last.push(`resume: ${resume}`);
  else if (failures[0]?.command) last.push(`run it again: ${failures[0].command}`);
  return `${joined([rows.join('\n'), shown.join('\n'), last.join('\n')], '\n\n')}\n`;
}

/** A line that counts the failures that are not shown, if there are any. */
export function moreFailures({ failures, folder }: SoakReport): string[] {
  const hidden = failures.length - FAILURES_SHOWN;
  return hidden > 0 ? [`and ${counted(hidden, 'more cause')} in ${folder}/summary.json`] : [];
}

const ENDINGS = {
  complete: '',
  time: ', until the time limit',
  failure: ', until the first failure',
  stopped: ', interrupted',
  failed: ', aborted',
};

type Row = readonly [name: string, value: string];

/** The totals of a soak, for the terminal and the job summary. */
export function summaryRows(report: SoakReport): Row[] {
  const { simulatedSeconds, wallSeconds, speedMedian, determinism, ending } = report;
  const { done, asked, range, outcomes } = report.seeds;
  const seen = Object.entries(outcomes).filter(([, n]) => n > 0);
  const speed = `median ${factor(speedMedian)} wall time`;
  const { compared, mismatches } = determinism;
  const twice = `${counted(compared, 'seed')} run twice, ${count(mismatches)} with a different trace`;
  return [
    ['seeds', `${count(done)} of ${count(asked)} (${range}), ${report.case}${ENDINGS[ending]}`],
    ['outcomes', seen.map(([name, n]) => `${count(n)} ${name}`).join(', ') || 'none yet'],
    ...inconclusive(report),
    ['time', `${span(simulatedSeconds * 1e6)} tested in ${span(wallSeconds * 1e6)}, ${speed}`],
    ...coverageRows(report),
    ...reachabilityRows(report),
    ...searched(report),
    ['nemeses', nemeses(report)],
    ['determinism', determinism.asked ? twice : 'not checked (--check-determinism)'],
    ['bound', bound(report)],
  ];
}

function coverageRows({ coverage, seeds: { done, outcomes } }: SoakReport): Row[] {
  if (coverage === undefined) return [];
  const { seeds, passedSeeds, totals, notExercised } = coverage;
  const among = amongSeeds(seeds, done);
  const unexercised: Row = ['not exercised', `${notExercised.join(', ') || 'none'}${among}`];
  if (passedSeeds === 0) return [unexercised];
  let scope = '';
  if (passedSeeds < outcomes.valid) {
    scope = `partial, ${count(passedSeeds)} of ${count(outcomes.valid)} passed seeds recorded it: `;
  } else if (passedSeeds < done) scope = `in the ${counted(passedSeeds, 'seed')} that passed: `;
  return [['coverage', `${scope}${describeCoverage(totals)}`], unexercised];
}

function reachabilityRows({ reachability, seeds: { done } }: SoakReport): Row[] {
  if (done === 0) return [];
  if (reachability === undefined) {
    return [['never reached', 'not recorded: it needs finished simulated runs of this release']];
  }
  const { seeds, neverReached, neverFired, rarePaths, faultPoints } = reachability;
  const among = amongSeeds(seeds, done);
  return [
    ['never reached', `${missing(neverReached, rarePaths, 'rare path')}${among}`],
    ['never fired', `${missing(neverFired, faultPoints, 'fault point')}${among}`],
  ];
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

function inconclusive({ tolerance }: SoakReport): Row[] {
  if (tolerance === undefined || tolerance.seeds.length === 0) return [];
  const { seeds, allowed, percent } = tolerance;
  const more = seeds.length > SEEDS_SHOWN ? ', … (all in summary.json)' : '';
  const limit = `${count(allowed)} allowed by --max-inconclusive ${percent}%`;
  const listed = `${seeds.slice(0, SEEDS_SHOWN).join(', ')}${more}`;
  return [['inconclusive', `${counted(seeds.length, 'seed')}, ${limit}: ${listed}`]];
}

/** Empty if no seed recorded these totals, as in soaks of 0.1.0. */
function searched({ searched, coverage, seeds }: SoakReport): Row[] {
  const { cases, operations, faults, events } = searched;
  const names = Object.keys(cases);
  if (names.length === 0) return [];
  const load = `${counted(operations, 'operation')} and ${counted(faults, 'fault')}`;
  const isInCoverage = coverage?.passedSeeds === seeds.done;
  const line = `${isInCoverage ? '' : `${load} in `}${counted(names.length, 'case')}`;
  const kinds = Object.entries(events);
  // Cluster events are not observable on real servers.
  if (kinds.every(([, n]) => n === 0)) return [['searched', line]];
  return [['searched', `${line}; ${kinds.map(([name, n]) => `${name} ${count(n)}`).join(', ')}`]];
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
  if (judged === 0) return 'none: no seed passed or failed';
  const seen = `${counted(failures, 'failure')} in ${count(judged)}`;
  if (rateBelow === undefined) return `${seen}: ${percent(failures / judged)} of the seeds fail`;
  const missed = `a defect that affects 1 seed in ${count(RARE)} would be missed with probability`;
  return (
    `${seen}: with 95 % confidence fewer than ${percent(rateBelow)} of the seeds fail; ` +
    `${missed} ${percent((1 - 1 / RARE) ** judged)}`
  );
}

function percent(share: number): string {
  return `${Number((share * 100).toPrecision(2))} %`;
}

function failure(group: FailureGroup, options: TextOptions): string {
  const { outcome, verdict, check, cause, command, report, smallest, seededDefects, also } = group;
  const head = painted(options, verdict, signed(verdict, `${outcome} ×${count(group.count)}`));
  const [first = '', ...others] = group.seeds;
  const more = group.count > 6 ? ', …' : '';
  const seeds = others.length === 0 ? '' : ` (also ${others.slice(0, 5).join(', ')}${more})`;
  const lines = [
    `${head}  ${oneLine(check)}: ${shortened(oneLine(cause))}`,
    ...headlineLines(group.headline),
    seededDefects && `seeded defect: ${seededDefects.join(', ')}`,
    smallest && `smallest, ${formatRunSize(smallest.after)}: ${smallest.command}`,
    ...(smallest ? describeNoReturn(smallest) : []),
    `seed ${first}${seeds}: ${command}`,
    report && `report: ${report}`,
    also && `also reported as ${shortened(oneLine(also.join('; ')))}`,
  ];
  return joined(lines, '\n  ');
}
