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

/** Distinct failures that are shown; the rest is in `summary.json`. */
const FAILURES_SHOWN = 10;

/** Seeds for each one in which a rare defect shows. */
const RARE = 1000;

/**
 * A soak for a terminal, to be read in ten seconds: the seeds, their outcomes, each distinct
 * failure with the command that shows it again, and at the very end verdict, cause, the place of
 * the rest, and the next step. Ends with a line feed.
 */
export function renderSoakText(report: SoakReport, options: TextOptions): string {
  const { verdict, cause, index, resume, failures } = report;
  const shown = failures.slice(0, FAILURES_SHOWN).map((group) => failure(group, options));
  const hidden = failures.length - shown.length;
  if (hidden > 0)
    shown.push(`and ${counted(hidden, 'more kind')} in ${report.folder}/summary.json`);
  const last = [painted(options, verdict, signed(verdict)), cause];
  if (index !== '') last.push(`report: ${index}`);
  if (resume !== '') last.push(`resume: ${resume}`);
  else if (failures[0]?.command) last.push(`run it again: ${failures[0].command}`);
  return `${joined([figures(report), shown.join('\n'), last.join('\n')], '\n\n')}\n`;
}

const ENDINGS = {
  complete: '',
  time: ', as many as the time allowed',
  failure: ', until the first failure',
  stopped: ', then stopped',
  failed: ', then the soak could not go on',
};

function figures(report: SoakReport): string {
  const { simulatedSeconds, wallSeconds, speedMedian, determinism, ending } = report;
  const { done, asked, range, outcomes } = report.seeds;
  const seen = Object.entries(outcomes).filter(([, n]) => n > 0);
  const speed = `median ${factor(speedMedian)} wall time`;
  const { compared, mismatches } = determinism;
  const twice = `${counted(compared, 'seed')} run twice, ${count(mismatches)} with another trace`;
  const rows: [string, string][] = [
    ['seeds', `${count(done)} of ${count(asked)} (${range}), ${report.case}${ENDINGS[ending]}`],
    ['outcomes', seen.map(([name, n]) => `${count(n)} ${name}`).join(', ') || 'none yet'],
    ['time', `${span(simulatedSeconds * 1e6)} tested in ${span(wallSeconds * 1e6)}, ${speed}`],
    ...searched(report),
    ['nemeses', nemeses(report)],
    ['determinism', determinism.asked ? twice : 'not checked (--check-determinism)'],
    ['bound', bound(report)],
  ];
  return rows.map(([name, value]) => `${name.padEnd(13)}${value}`).join('\n');
}

/** Nothing, if no seed told: soaks of 0.1.0 did not. */
function searched({ searched }: SoakReport): [string, string][] {
  const { cases, operations, faults, events } = searched;
  const names = Object.keys(cases);
  if (names.length === 0) return [];
  const load = `${counted(operations, 'operation')} and ${counted(faults, 'fault')}`;
  const line = `${load} in ${counted(names.length, 'case')}`;
  const kinds = Object.entries(events);
  // The inside of real servers is not seen.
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
  const some = `${counted(kinds.length, 'kind')} generated, ${rare}`;
  return none === 0 ? some : `${without}; ${some}`;
}

function bound({ bound: { judged, failures, rateBelow } }: SoakReport): string {
  if (judged === 0) return 'no seed was judged: nothing can be said';
  const seen = `${counted(failures, 'failure')} in ${count(judged)}`;
  if (rateBelow === undefined) return `${seen}: ${percent(failures / judged)} of the seeds fail`;
  const missed = `a defect that shows in 1 of ${count(RARE)} was missed with a chance of`;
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
    `${head}  ${check}: ${shortened(oneLine(cause))}`,
    seededDefects && `seeded defect: ${seededDefects.join(', ')}`,
    smallest && `smallest, ${formatRunSize(smallest.after)}: ${smallest.command}`,
    ...(smallest ? describeNoReturn(smallest) : []),
    `seed ${first}${seeds}: ${command}`,
    report && `report: ${report}`,
    also && `seen elsewhere as ${shortened(also.join('; '))}`,
  ];
  return joined(lines, '\n  ');
}
