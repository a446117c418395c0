import { expect, test } from 'vitest';
import { ANALYZE_QUOTA } from '../../checker/contract/scenario-sql.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import { Choices } from '../shared/choices.ts';
import { withForeignKey } from './generate/foreign-keys.ts';
import { generateScenario } from './generate/scenarios.ts';
import { generateTables } from './generate/tables.ts';
import { OperatorTurns, SUBJECT_COUNT } from './operator-turns.ts';

/** The statements that one pass explains, if no plan has the operator that it looks for. */
async function explainedInOnePass(seed: string): Promise<string[][]> {
  const choices = new Choices(new Rng(seed, 'turns'));
  const tables = withForeignKey(choices, generateTables(choices, 12_000));
  const generator = { choices, tables, hasFullSql: true, isSmall: false, isBasic: false };
  const turns = new OperatorTurns(choices);
  const byTurn: string[][] = [];
  while (!turns.hasMetAll) {
    const explained: string[] = [];
    await turns.next(
      () => generateScenario(generator, new Set([ANALYZE_QUOTA])),
      async (scenario) => {
        explained.push(scenario.sql);
        return { scenario, plan: '', operators: [] };
      },
    );
    byTurn.push(explained);
  }
  return byTurn;
}

test.each(['1', '2'])('one pass of seed %s finds statements for every subject', async (seed) => {
  const byTurn = await explainedInOnePass(seed);
  expect(byTurn.length).toBeLessThanOrEqual(SUBJECT_COUNT);
  expect(byTurn.filter(({ length }) => length === 0)).toEqual([]);
  const all = byTurn.flat();
  const writes = [/^UPDATE/, /^DELETE/, /^REPLACE/, /^INSERT .* WITH w /];
  for (const kind of [...writes, /^ANALYZE/, / UNION /, /INDEX_MERGE/])
    expect(all).toContainEqual(expect.stringMatching(kind));
});
