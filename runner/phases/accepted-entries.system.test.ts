import { expect, test } from 'vitest';
import type { BugName } from '../../cluster/shared/bugs.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import { expectedIn } from '../../reports/wording/expected.ts';
import { followAdvice } from '../../testing/advice/accepted-entries.ts';
import { QUICK_DEFECTS } from '../../testing/defects/defect-evidence.ts';
import { optionsOf } from '../../tools/mutants/mutant-recipe.ts';
import { MUTANT_RECIPES } from '../../tools/mutants/mutant-recipes.ts';
import { EXIT } from '../store/exit-code.ts';

/** `npm run test:evidence` runs every recipe in full. */
const { ALL_DEFECTS } = process.env;
const SAMPLE: readonly BugName[] = [
  'tso.windowTooLong',
  'txn.ttlIgnoresAge',
  'txn.autoIdReuse',
  'raft.ack-before-persist',
  'tso.lowResolution',
  'tso.unavailableAfterLeaderChange',
];
const RECIPES = MUTANT_RECIPES.filter(({ bugs: [bug] }) => ALL_DEFECTS || SAMPLE.includes(bug));

test.each(RECIPES.map((recipe) => [recipe.bugs[0], recipe] as const))(
  'the entries that %s offers are accepted as printed, and no run passes without its work',
  async (bug, recipe) => {
    const shorter = ALL_DEFECTS ? {} : QUICK_DEFECTS[bug];
    const settings = { ...recipe.settings, ...shorter };
    for (const seed of shorter?.seed === undefined ? recipe.seeds : [shorter.seed]) {
      const options = optionsOf({ ...recipe, settings }, seed, recipe.bugs);
      const reports = await followAdvice(options);
      if (reports[0]?.summary.verdict !== 'invalid') continue;
      const { summary, phases } = reports.at(-1) as RunReport;
      const offered = reports.flatMap((report) => report.summary.acceptable ?? []);
      expect(summary.acceptable).toBeUndefined();
      expect(summary.exitCode).not.toBe(EXIT.crashed);
      expect(offered.filter((entry) => summary.unexpected?.includes(entry))).toEqual([]);
      if (summary.verdict !== 'valid') return;
      expect(expectedIn(summary.checks)).not.toEqual([]);
      expect(phases.map(({ name }) => name)).toEqual(['setup', 'safety', 'liveness']);
      const [, safety = { fromUs: 0, untilUs: 0 }] = phases;
      expect(safety.untilUs - safety.fromUs).toBeGreaterThanOrEqual(options.runTimeUs);
      expect(summary.operations.ok).toBeGreaterThan(0);
      expect(summary.checks.filter(({ isCutShort }) => isCutShort)).toEqual([]);
      return;
    }
    expect.unreachable('no seed failed');
  },
);
