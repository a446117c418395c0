import { expect, test } from 'vitest';
import { UNWATCHED } from '../../runner/phases/input-and-result.ts';
import { runPhasesOnNode } from '../../runner/phases/run-phases-on-node.ts';
import { drain } from '../../runner/run/drain.ts';
import { assemble } from '../../runner/simulation/assemble.ts';
import { optionsOfPlainSeed } from '../../runner/soak/plain-soak.ts';

/** The search goes on from a seed that is known to do, in case the seeds of a soak change. */
test.each([
  ['pd.finishedOperatorStays', 'operators', 6],
  ['pd.orphanLearnerStays', 'replicas', 25],
  ['pd.peersNotBalanced', 'peers', 6],
  ['pd.leadersNotBalanced', 'leaders', 7],
])('a plain soak finds %s by the rule on %s', async (bug, rule, first) => {
  const wanted = `cluster.healing.${rule}`;
  const violated: (string | undefined)[] = [];
  for (let seed = first; seed < first + 40 && !violated.includes(wanted); seed++) {
    const options = optionsOfPlainSeed(seed, undefined, { bugs: [bug] });
    const { checks } = await runPhasesOnNode(assemble(options, UNWATCHED, drain));
    violated.push(...checks.map((check) => check.rule));
  }
  expect(violated).toContain(wanted);
});
