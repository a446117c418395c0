/**
 * Each of these seeded defects must be detected by the check that it is listed with. This shows
 * that the checks can fail.
 */

import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import { BUGS, type BugName } from '../../cluster/shared/bugs.ts';
import type { FaultPlan } from '../../nemesis/plan/plan.ts';
import { drain } from '../../runner/run/drain.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { runInMemory } from '../runs/run-in-memory.ts';

/** Few accounts, so that transfers conflict constantly. */
const HOT: Settings = {
  preset: 'hot',
  scaleDenominator: 1,
  accounts: 20,
  concurrency: 20,
  runTimeUs: 0.6 * SECOND_US,
  nemeses: [],
  quotaProbe: 'off',
};

/** One store, killed under full load for longer than a commit is retried. */
const KILLED: Settings = {
  preset: 'hot',
  scaleDenominator: 1,
  accounts: 200,
  concurrency: 6,
  runTimeUs: 95.3 * SECOND_US,
  nemeses: [],
  quotaProbe: 'off',
  tidb: 1,
  tikv: 1,
  pd: 1,
};

const KILL: FaultPlan = {
  faults: [
    {
      atUs: 0.3 * SECOND_US,
      untilUs: 95 * SECOND_US,
      nemesis: 'random_kill',
      fault: 'kill',
      target: 'tikv-0',
      parameters: {},
    },
  ],
};

interface Detection {
  readonly settings: Settings;
  readonly plan?: FaultPlan;
  readonly seed: string;
  /** The check that detects it. */
  readonly check: string;
}

/** Other defects are covered by the tests of their modules, and all by `npm run mutants`. */
const DETECTIONS: Readonly<Partial<Record<BugName, Detection>>> = {
  'txn.lockRecordDropped': { settings: HOT, seed: '1', check: 'cluster.invariants' },
  'client.undeterminedAsFail': {
    settings: KILLED,
    plan: KILL,
    seed: '1',
    check: 'cluster.invariants',
  },
  'client.undeterminedAsSuccess': {
    settings: KILLED,
    plan: KILL,
    seed: '1',
    check: 'cluster.invariants',
  },
  'sql.insertLost': { settings: HOT, seed: '1', check: 'ledger.acked-present' },
  'sql.limitBeforeOrder': { settings: HOT, seed: '1', check: 'ledger.causality-unique' },
};

describe('every seeded defect is detected by the check it is listed with', () => {
  for (const [bug, detection] of Object.entries(DETECTIONS)) {
    const { settings, plan, seed, check } = detection;
    test(`${bug} (${BUGS[bug as BugName]}): ${check}`, async () => {
      const { result } = await runInMemory({ ...settings, seed, bugs: [bug] }, drain, plan);
      const invalid = result.checks.filter(({ verdict }) => verdict === 'invalid');
      expect(invalid.map(({ name }) => name)).toContain(check);
    });
  }
});

describe('without a defect the same runs are valid', () => {
  const runs = { hot: { settings: HOT }, killed: { settings: KILLED, plan: KILL } };
  for (const [name, { settings, plan }] of Object.entries<Omit<Detection, 'seed' | 'check'>>(
    runs,
  )) {
    test(name, async () => {
      const { result } = await runInMemory({ ...settings, seed: '2' }, drain, plan);
      expect(result.checks.filter(({ verdict }) => verdict === 'invalid')).toEqual([]);
    });
  }
});
