import { expect, test } from 'vitest';
import { CASES, type CaseName } from '../../cases/index.ts';
import { drain } from '../../runner/run/drain.ts';
import { hasDimensions } from '../../runner/settings/dimensions.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { runInMemory } from '../../testing/runs/run-in-memory.ts';
import { responsesToSpoil, runSpoiled, SPOILED_STYLES } from '../../testing/runs/spoiled-run.ts';

const { SPOIL_SEED = '1' } = process.env;

/** The spoiled responses that a client cannot tell from right ones. */
const MAY_PASS: readonly RegExp[] = [
  // A server may have any quota, and the next timestamp is as good as the true one.
  /^change a row: SELECT @@tidb_(?:mem_quota_query|current_ts)$/,
  // A concurrent transaction may have created the row, or have given it the same value.
  /^change the count: \w+ (?:INTO |FROM )?(?:lists|registers?|long_fork) /,
  // The probe's reference result has nothing to differ from if every quota cancels the query.
  /^change a row: SELECT .*COUNT\(\*\), SUM/,
];

test('at least 95 % of the runs with one spoiled response are invalid', async ({ annotate }) => {
  const styles = new Set<string>();
  const passed: string[] = [];
  let runs = 0;
  for (const name of (Object.keys(CASES) as CaseName[]).filter(hasDimensions)) {
    const control = await responsesToSpoil(name, SPOIL_SEED);
    expect(control.causes).toEqual([]);
    for (const style of control.styles) styles.add(style);
    for (const spoiled of control.chosen) {
      const { causes } = await runSpoiled(name, SPOIL_SEED, spoiled);
      if (causes.length === 0) passed.push(spoiled.kind);
      runs++;
    }
  }
  await annotate(`${runs - passed.length} of ${runs} spoiled runs are invalid`);
  expect(styles).toEqual(new Set(SPOILED_STYLES));
  expect(passed.filter((kind) => !MAY_PASS.some((legal) => legal.test(kind)))).toEqual([]);
  expect(passed.length / runs).toBeLessThanOrEqual(0.05);
});

test.each([
  ['sql.replaceRefusesDuplicate', /^REPLACE failed with error 1062/],
  ['sql.replacedRowNotCounted', /got 1 affected row for its write .* had another value/],
])('%s makes a bank invalid, although its money is conserved', async (bug, cause) => {
  const settings: Settings = { txnStyles: ['replace'], runTimeUs: 10e6, nemeses: [], bugs: [bug] };
  const { verdict } = await runInMemory(settings, drain, undefined, undefined, 'bank');
  expect(verdict.cause).toMatch(cause);
});
