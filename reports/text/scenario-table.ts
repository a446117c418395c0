/** The scenarios of a soak as a table for the terminal. */
import type { ScenarioResult } from '../model/scenario-result.ts';
import { joined, painted, type TextOptions } from '../terminal/terminal.ts';
import { fill, wrap } from '../terminal/wrap.ts';
import { BREACHES, type ScenarioRow, scenarioRows } from '../wording/scenario-rows.ts';
import { VERDICT_SIGN } from '../wording/wording.ts';

const USUAL_COLUMNS = 80;
const INDENT = '    ';

/** A combination has a line only if it did not pass, with `verbose`, or for its verification. */
export function scenarioTable(scenarios: readonly ScenarioResult[], options: TextOptions): string {
  const { columns = USUAL_COLUMNS, verbose = false } = options;
  const groups = scenarios.map((scenario) =>
    scenarioRows([scenario], ({ verdict }) => verbose || verdict !== 'valid'),
  );
  const rows = groups.flat();
  const heading = { name: 'scenario', seeds: 'seeds' };
  const widthOf = (cell: keyof typeof heading): number =>
    Math.max(
      ...[heading, ...rows.filter((row) => !row.isCombination)].map((row) => row[cell].length),
    );
  const [names, seeds] = [widthOf('name'), widthOf('seeds')];
  const below = (text: string): string =>
    wrap(text, columns - INDENT.length).replace(/^ */gm, INDENT);
  const lineOf = (sign: string, row: typeof heading, last: string): string => {
    const cells = `${row.name.padEnd(names)}  ${row.seeds.padStart(seeds)}`;
    const indent = ' '.repeat(`  ${cells}  `.length);
    const lines = fill(last.split(/(?<=[:,]) /), columns - indent.length, '');
    const fits = 2 * indent.length <= columns;
    return fits
      ? `${sign} ${cells}  ${lines.join(`\n${indent}`)}`
      : `${sign} ${cells}\n${below(last)}`;
  };
  const linesOf = (row: ScenarioRow): string | string[] => {
    const { verdict, name, breaches, problem, verification, peak } = row;
    const sign = VERDICT_SIGN[verdict];
    const outcome = joined(
      [verification && `verification ${verification}`, peak && `peak ${peak}`, problem],
      '; ',
    );
    if (row.isCombination) return below(`${sign} ${name}: ${outcome || breaches}`);
    // A failure is described above the table.
    const reason = verdict === 'unknown' || row.hasReturned ? [below(problem)] : [];
    return [lineOf(painted(options, verdict, sign), row, breaches), ...reason];
  };
  const lines = groups.flatMap((group) => {
    const table = verificationTable(group.slice(1), columns - INDENT.length);
    if (table === undefined) return group.flatMap(linesOf);
    return [...group.slice(0, 1).flatMap(linesOf), ...table.map((line) => INDENT + line)];
  });
  return [lineOf(' ', heading, BREACHES), ...lines].join('\n');
}

/**
 * The combinations with a column for each key. A tick beside a cancelled query would mislead, so only
 * a combination that did not pass has a sign. Undefined unless each has a verification and all fit.
 */
function verificationTable(rows: readonly ScenarioRow[], columns: number): string[] | undefined {
  const [first] = rows;
  if (first === undefined || rows.some(({ verification }) => verification === '')) return undefined;
  const keys = Object.keys(first.values);
  const cells = [
    [...keys.map((key) => key.slice(key.indexOf('.') + 1)), 'verification', 'peak'],
    ...rows.map(({ verdict, values, verification, peak }) => [
      ...keys.map((key) => values[key] ?? ''),
      verdict === 'valid' ? verification : `${VERDICT_SIGN[verdict]} ${verification}`,
      peak,
    ]),
  ];
  const widthOf = (at: number): number => Math.max(...cells.map((line) => line[at]?.length ?? 0));
  const lines = cells.map((line) =>
    line
      .map((cell, at) => cell.padEnd(widthOf(at)))
      .join('  ')
      .trimEnd(),
  );
  // A result without a verdict needs room for its reason.
  const isPlain = rows.every(({ verdict }) => verdict !== 'unknown');
  return isPlain && lines.every(({ length }) => length <= columns) ? lines : undefined;
}
