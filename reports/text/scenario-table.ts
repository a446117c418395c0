/** The scenarios of a soak in words and as a table, for the terminal, the page and CI. */
import { count, counted } from '../../base/counted.ts';
import type { VerdictKind } from '../../checker/checker.ts';
import type { ScenarioResult, ScenarioTotals } from '../model/scenario-result.ts';
import { painted, type TextOptions } from '../terminal/terminal.ts';
import { wrap } from '../terminal/wrap.ts';
import { VERDICT_SIGN } from '../wording/wording.ts';

/** `the scenario quotas`, or `6 scenarios`. */
export function describeScenarios(names: readonly string[]): string {
  return names.length === 1 ? `the scenario ${names[0]}` : counted(names.length, 'scenario');
}

export interface ScenarioRow {
  readonly verdict: VerdictKind;
  /** The name of a scenario, or the values of one of its combinations. */
  readonly name: string;
  readonly isCombination: boolean;
  readonly seeds: string;
  readonly operations: string;
  readonly breaches: string;
  /** Why it did not pass; empty if it did. */
  readonly problem: string;
}

/**
 * A row for each scenario, and below it one for each combination of its matrix.
 *
 * @param isShown selects the combinations
 */
export function scenarioRows(
  scenarios: readonly ScenarioResult[],
  isShown: (combination: ScenarioTotals) => boolean = () => true,
): ScenarioRow[] {
  return scenarios.flatMap((scenario) => {
    const parts = scenario.combinations.filter(({ values }) => Object.keys(values).length > 0);
    return [
      rowOf(scenario.name, scenario, false),
      ...parts.filter(isShown).map((one) => rowOf(describeValues(one.values), one, true)),
    ];
  });
}

/** `memory.quota 4MB, memory.oom-action log`. */
export function describeValues(values: Readonly<Record<string, string>>): string {
  return Object.entries(values)
    .map((pair) => pair.join(' '))
    .join(', ');
}

function rowOf(name: string, totals: ScenarioTotals, isCombination: boolean): ScenarioRow {
  const { verdict, seeds, operations, cause } = totals;
  return {
    verdict,
    name,
    isCombination,
    seeds: count(seeds),
    operations: count(operations),
    breaches: describeBreaches(totals),
    problem: verdict === 'valid' ? '' : cause,
  };
}

function describeBreaches({ breaches: { total, ...outcomes } }: ScenarioTotals): string {
  const some = Object.entries(outcomes).filter(([, times]) => times > 0);
  const words = some.map(([outcome, times]) => `${count(times)} ${outcome}`).join(', ');
  return words || (total === 0 ? 'none' : count(total));
}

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
