import { expect, test } from 'vitest';
import { COMBINATIONS } from '../../checker/generated-sql/combinations.ts';
import { UNWATCHED } from '../../runner/phases/input-and-result.ts';
import { runPhasesOnNode } from '../../runner/phases/run-phases-on-node.ts';
import { drain } from '../../runner/run/drain.ts';
import { assemble } from '../../runner/simulation/assemble.ts';
import { optionsOfPlainSeed } from '../../runner/soak/plain-soak.ts';

test("the opening probes of a soak's first 100 seeds alone meet every combination", async () => {
  const seeds = Array.from({ length: 100 }, (_, at) => optionsOfPlainSeed(at + 1));
  const missed = new Set(COMBINATIONS);
  for (const options of seeds.filter((each) => each.case === 'generated-sql')) {
    const caseOverrides = { ...options.caseOverrides, concurrency: 1 };
    const opening = { ...options, caseOverrides, runTimeUs: 1, nemeses: [], tikv: 1, pd: 1 };
    const { checks } = await runPhasesOnNode(assemble(opening, UNWATCHED, drain));
    expect(checks.filter(({ verdict }) => verdict === 'invalid')).toEqual([]);
    for (const name of checks.flatMap((check) => check.combinations ?? [])) missed.delete(name);
    if (missed.size === 0) break;
  }
  expect(missed).toEqual(new Set());
});
