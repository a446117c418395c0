import type { ScenarioResult } from '../model/scenario-result.ts';
import { BREACHES, scenarioRows } from '../wording/scenario-rows.ts';
import { VERDICT_SIGN } from '../wording/wording.ts';
import { markdown } from './github.ts';

/** The scenarios as a Markdown table, with the combinations that the terminal shows; empty without any. */
export function scenarioBlock(scenarios: readonly ScenarioResult[] = []): string {
  if (scenarios.length === 0) return '';
  const shown = scenarioRows(scenarios, ({ verdict }) => verdict !== 'valid');
  const last = (...cells: string[]): string[] =>
    shown.some((row) => row.verification) ? cells : [];
  const rows = shown.map((row) => {
    const name = row.isCombination ? `↳ ${markdown(row.name)}` : `**${markdown(row.name)}**`;
    const result = row.problem === '' ? name : `${name}: ${markdown(row.problem)}`;
    const { verdict, seeds, breaches, verification, peak } = row;
    return [VERDICT_SIGN[verdict], result, seeds, breaches, ...last(verification, peak)];
  });
  return [
    ['', 'scenario', 'seeds', BREACHES, ...last('verification', 'peak')],
    ['---', '---', '--:', '---', ...last('---', '--:')],
    ...rows,
  ]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');
}
