/** A violation is data: nothing but its rendering depends on the wording of its message. */
import { expect, test } from 'vitest';
import type { CheckResult } from '../../checker/checker.ts';
import type { BugName } from '../../cluster/shared/bugs.ts';
import { drawScene } from '../../reports/drawing/timeline-lanes.ts';
import type { RunReport } from '../../reports/model/run-report.ts';
import { renderCause } from '../../rules/render.ts';
import { failuresIn, findFailure, headlineCheck } from '../../runner/run/failed-check.ts';
import { signaturesOf } from '../../runner/store/json-fields.ts';
import { optionsOf } from '../../tools/mutants/mutant-recipe.ts';
import { MUTANT_RECIPES } from '../../tools/mutants/mutant-recipes.ts';
import { QUICK_DEFECTS } from '../defects/defect-evidence.ts';
import { reportInMemory } from '../runs/failure-in-memory.ts';
import { invalid } from '../samples/check-results.ts';

/** Wording that would mislead any code that read it: another rule, other nodes, other numbers. */
const MISLEADING = 'raft.vote: tikv-7 and pd-7 saw transaction 7 (and 7 more violations) ';

function reworded(check: CheckResult): CheckResult {
  const { rule, evidence } = check;
  if (rule === undefined || evidence === undefined) return check;
  const message = [MISLEADING, ...(check.message ?? []).filter((part) => typeof part !== 'string')];
  return { ...check, message, cause: MISLEADING + renderCause({ rule, message, evidence }) };
}

function reportOf(bug: BugName, edit?: typeof reworded): Promise<RunReport> {
  const recipe = MUTANT_RECIPES.find(({ bugs }) => bugs[0] === bug);
  if (recipe === undefined) throw new Error(`${bug} has no recipe`);
  const settings = { ...recipe.settings, ...QUICK_DEFECTS[bug] };
  const seed = settings.seed ?? recipe.seeds[0] ?? '1';
  return reportInMemory(optionsOf({ ...recipe, settings }, seed, recipe.bugs), edit);
}

function conclusionsOf(report: RunReport) {
  const { summary, firstViolation: first, sequence, headline } = report;
  return {
    violated: headline?.violated,
    soak: signaturesOf(summary.violations),
    shrink: [headlineCheck(summary), failuresIn(report.checks as CheckResult[], 0)],
    leaders: first?.scene && drawScene(first.scene, report, first.atUs).lanes,
    diagram: sequence,
  };
}

test.each<[BugName, signature: string]>([
  ['pd.leaseTooLong', 'pd.lease'],
  ['txn.staleForUpdateTs', 'txn.decision.write-conflict'],
  ['sql.ownWritesUnseen', 'list-append.isolation: internal'],
  ['mem.writeOvershoots', 'quota.overshoot'],
])(
  'rewording the finding of %s changes no grouping, no shrink and no lane',
  async (bug, signature) => {
    const [plain, other] = [await reportOf(bug), await reportOf(bug, reworded)];
    expect(other.headline?.sentence).toContain(MISLEADING);
    expect(conclusionsOf(other)).toEqual(conclusionsOf(plain));
    // It is that of the finding, although the run has a seeded defect.
    expect(signaturesOf(plain.summary.violations).signature).toBe(signature);
    // The list of checks and the headline have the same name for each transaction.
    expect(plain.summary.cause).toContain(plain.headline?.sentence);
  },
);

test('a smaller run that violates another sub-rule is another failure', () => {
  const [conflict, ttl] = (['txn.decision.write-conflict', 'txn.decision.lock-ttl'] as const).map(
    (rule) => ({ failures: failuresIn([invalid('cluster.invariants', '', { rule })], 0) }),
  );
  const failedCheck = {
    check: 'cluster.invariants',
    rule: 'txn.decision',
    subRule: 'txn.decision.lock-ttl',
  };
  expect([conflict, ttl].map((run) => run && findFailure(failedCheck, run))).toEqual([
    undefined,
    { ...failedCheck, harm: 'broken rule' },
  ]);
});
