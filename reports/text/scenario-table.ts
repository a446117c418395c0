/** The scenarios of a soak as a table for the terminal. */
import type { ScenarioResult } from '../model/scenario-result.ts';
import { painted, type TextOptions } from '../terminal/terminal.ts';
import { wrap } from '../terminal/wrap.ts';
import { scenarioRows } from '../wording/scenario-rows.ts';
import { VERDICT_SIGN } from '../wording/wording.ts';

const USUAL_COLUMNS = 80;
const INDENT = '    ';

/** A combination has a line only if it did not pass, or with `verbose`. */
export function scenarioTable(scenarios: readonly ScenarioResult[], options: TextOptions): string {
  const { columns = USUAL_COLUMNS, verbose = false } = options;
  const rows = scenarioRows(scenarios, ({ verdict }) => verbose || verdict !== 'valid');
  const heading = { name: 'scenario', seeds: 'seeds', operations: 'operations' };
  const widthOf = (cell: keyof typeof heading): number =>
    Math.max(
      ...[heading, ...rows.filter((row) => !row.isCombination)].map((row) => row[cell].length),
    );
  const [names, seeds, operations] = [widthOf('name'), widthOf('seeds'), widthOf('operations')];
  const below = (text: string): string =>
    wrap(text, columns - INDENT.length).replace(/^ */gm, INDENT);
  const lineOf = (sign: string, row: typeof heading, last: string): string => {
    const cells = `${row.name.padEnd(names)}  ${row.seeds.padStart(seeds)}  ${row.operations.padStart(operations)}`;
    const fits = `  ${cells}  ${last}`.length <= columns;
    return fits ? `${sign} ${cells}  ${last}` : `${sign} ${cells}\n${below(last)}`;
  };
  const lines = rows.flatMap((row) => {
    const { verdict, name, breaches, problem } = row;
    const sign = VERDICT_SIGN[verdict];
    if (row.isCombination) return below(`${sign} ${name}: ${problem || breaches}`);
    // A failure is described above the table.
    const reason = verdict === 'unknown' ? [below(problem)] : [];
    return [lineOf(painted(options, verdict, sign), row, breaches), ...reason];
  });
  return [lineOf(' ', heading, 'quota breaches'), ...lines].join('\n');
}
