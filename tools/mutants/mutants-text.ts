import { counted } from '../../base/counted.ts';
import { span } from '../../base/virtual-time.ts';
import { framed } from '../../reports/terminal/framed.ts';
import {
  joined,
  oneLine,
  painted,
  shortened,
  type TextOptions,
} from '../../reports/terminal/terminal.ts';
import type { MutantResult, MutantRun } from './mutants.ts';
import type { MutantsReport } from './mutants-report.ts';

/** The columns of the kill matrix. */
export const MUTANT_COLUMNS = [
  'defect',
  'verdict',
  'check',
  'faults',
  'virtual time',
  'wall',
  'control',
];

export function mutantCells({ name, outcome, adversity, controls, tried }: MutantResult): string[] {
  const killer = outcome === 'killed' ? tried.at(-1) : undefined;
  const detected = killer?.detectedUs === undefined ? '–' : span(killer.detectedUs);
  const wall = tried.reduce((sum, { wallSeconds }) => sum + wallSeconds, 0);
  const bad = controls.map(({ verdict }) => verdict).filter((verdict) => verdict !== 'valid');
  const control = bad.join(', ') || (controls.length > 1 ? 'valid, and each alone' : 'valid');
  return [
    name,
    outcome,
    killer?.check ?? '–',
    adversity,
    detected,
    `${wall.toFixed(1)} s`,
    control,
  ];
}

/** The kill matrix for a terminal, followed by unexpected verdicts and the totals. */
export function renderMutantsText(report: MutantsReport, options: TextOptions): string {
  const { killed, results, controls, neverAlone, folder } = report;
  const last =
    `${killed} of ${counted(results.length, 'defect')} killed, ` +
    `${controls.valid} of ${counted(controls.runs, 'control')} valid, ` +
    `in ${span(report.wallSeconds * 1e6)}`;
  const seen = results.flatMap(({ name, tried }) =>
    tried
      .filter((run) => run.report !== undefined)
      .map((run) => `${described(`${name}: invalid`, run)}\n  report: ${run.report}`),
  );
  return `${joined([
    framed(MUTANT_COLUMNS, results.map(mutantCells), options),
    neverAlone.length > 0 &&
      `checks that are never the only one to detect a defect: ${neverAlone.join(', ')}`,
    ...seen,
    ...results.flatMap(unexpectedVerdicts),
    painted(options, report.exitCode === 0 ? 'valid' : 'invalid', last),
    folder && `runs: ${folder}`,
  ])}\n`;
}

/** Unexpected verdicts, each with the command that reproduces it. */
function unexpectedVerdicts(result: MutantResult): string[] {
  const { name, outcome, tried, controls } = result;
  const unkilled = outcome === 'killed' ? [] : tried;
  const bad = controls.filter(({ verdict }) => verdict !== 'valid');
  return [
    ...unkilled.map((run) => described(`${name}: ${run.verdict} with the defect`, run)),
    ...bad.map((run) => described(`${name}: ${run.verdict} in a control run`, run)),
  ];
}

function described(verdict: string, { check, cause, command }: MutantRun): string {
  const short = shortened(oneLine(cause));
  // The cause of an invariant begins with its name.
  const why = check === '' || short.startsWith(check) ? short : `${check}: ${short}`;
  return `${verdict}${why === '' ? '' : `, ${why}`}\n  ${command}`;
}
