import { counted } from '../../base/counted.ts';
import { groupBy } from '../../base/group-by.ts';
import {
  describeChange,
  describeComparison,
  describeFailureHarms,
  describeMatched,
  describeScenarioChanges,
  describeVerifications,
  formatFigure,
  hasChanged,
  isUndecided,
  testedValues,
} from '../comparison/comparison-words.ts';
import { plainSentence } from '../failures/tell.ts';
import type { ComparedFailure, ComparedFigure, ResultComparison } from '../model/comparison.ts';
import { abridged } from '../terminal/abridge.ts';
import { fitted, joined, oneLine, painted, type TextOptions } from '../terminal/terminal.ts';
import { fill } from '../terminal/wrap.ts';
import { signed } from '../wording/wording.ts';
import { rowLines } from './row-lines.ts';

/** The page and `--verbose` have all. */
const FAILURES_SHOWN = 5;
const CAUSE_CHARS = 120;
const NAME_COLUMNS_MIN = 20;
const GAP = '  ';

/** What has changed, then the set-up, the failures, and a table of the figures. */
export function renderComparisonText(comparison: ResultComparison, options: TextOptions): string {
  const { setup, verification, notes, page } = comparison;
  const sides = (['a', 'b'] as const).map((side) => {
    const { title, verdict, folder } = comparison[side];
    return { name: side.toUpperCase(), lines: [`${signed(verdict)}: ${title}`, folder] };
  });
  const differences = setup.map(({ name, a, b }) => `${name}: ${a || '–'} → ${b || '–'}`);
  const rows = [
    ...sides,
    { name: 'set-up', lines: differences.length === 0 ? ['the same'] : differences },
    { name: 'scenarios', lines: describeScenarioChanges(comparison) },
    { name: 'failures', lines: failureLines(comparison, options) },
    { name: 'memory', lines: verification ? describeVerifications(verification) : [] },
  ];
  const lines = [
    fitted(options, painted(options, 'plain', `From A to B: ${describeComparison(comparison)}`)),
    ...rowLines(
      rows.map((row) => ({ ...row, lines: row.lines.map(oneLine) })),
      options,
    ),
    ...figureLines(comparison.figures, options),
    ...notes.map((note) => fitted(options, oneLine(note))),
    page !== undefined && `report: ${oneLine(page)}`,
  ];
  return `${joined(lines)}\n`;
}

function failureLines({ failures, kind }: ResultComparison, { verbose }: TextOptions): string[] {
  if (failures.length === 0) return ['none'];
  const changed = failures.filter(({ change }) => change !== 'remains');
  const shown = verbose ? failures : changed.slice(0, FAILURES_SHOWN);
  const lineOf = (failure: ComparedFailure): string =>
    `${failure.reason ? `cannot tell (${failure.reason})` : failure.change}: ${describeFailureHarms(failure, kind)}: ${abridged(plainSentence(failure.cause), CAUSE_CHARS)}`;
  const hidden = failures.filter((failure) => !shown.includes(failure));
  const counts = [...groupBy(hidden, ({ change }) => change)].map(([change, { length }]) =>
    change === 'remains' ? `${counted(length, 'failure')} in both` : `${length} more ${change}`,
  );
  return [...shown.map(lineOf), ...counts];
}

function figureLines(figures: readonly ComparedFigure[], options: TextOptions): string[] {
  const shown = options.verbose ? figures : figures.filter((figure) => !isUndecided(figure));
  if (shown.length === 0) return [];
  const cells = shown.map((figure) => {
    const { name, unit, result } = figure;
    const { a, b } = testedValues(figure);
    // As in benchstat, a change that may be noise is not given as a number.
    const verdict = hasChanged(figure) ? `${describeChange(figure)} ${result}`.trim() : result;
    const subset = figure.matched ? ` (${describeMatched(figure)})` : '';
    return [oneLine(name + subset), formatFigure(a, unit), formatFigure(b, unit), verdict] as const;
  });
  const table = [['figure', 'A', 'B', ''] as const, ...cells];
  const widthOf = (column: 0 | 1 | 2 | 3): number =>
    Math.max(...table.map((row) => row[column].length));
  // A long name continues on further lines, so that the table fits the terminal.
  const room = (options.columns ?? Number.POSITIVE_INFINITY) - widthOf(1) - widthOf(2) - widthOf(3);
  const nameWidth = Math.min(widthOf(0), Math.max(NAME_COLUMNS_MIN, room - 3 * GAP.length));
  return table.flatMap(([name, a, b, verdict]) => {
    const [first = '', ...rest] = fill(name.split(' '), nameWidth, GAP);
    const row = [first.padEnd(nameWidth), a.padStart(widthOf(1)), b.padStart(widthOf(2)), verdict];
    return [row.join(GAP).trimEnd(), ...rest];
  });
}
