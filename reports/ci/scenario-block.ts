import type { ScenarioResult } from '../model/scenario-result.ts';
import { scenarioRows } from '../wording/scenario-rows.ts';
import { VERDICT_SIGN } from '../wording/wording.ts';
import { markdown } from './github.ts';

/** The scenarios as a Markdown table, with the combinations that did not pass; empty without any. */
export function scenarioBlock(scenarios: readonly ScenarioResult[] = []): string {
  if (scenarios.length === 0) return '';
  const rows = scenarioRows(scenarios, ({ verdict }) => verdict !== 'valid').map((row) => {
    const name = row.isCombination ? `↳ ${markdown(row.name)}` : `**${markdown(row.name)}**`;
    const result = row.problem === '' ? name : `${name}: ${markdown(row.problem)}`;
    return [VERDICT_SIGN[row.verdict], result, row.seeds, row.operations, row.breaches];
  });
  return [
    ['', 'scenario', 'seeds', 'operations', 'quota breaches'],
    ['---', '---', '--:', '--:', '---'],
    ...rows,
  ]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');
}
