/**
 * Looks for statements that degrade worse than on the base. It only nominates them: the test of
 * `by-script.ts` then decides with new executions, and what it does not confirm is dropped.
 */

import { SECOND_US } from '../../../base/time-units.ts';
import { AMPLE_QUOTA_BYTES } from '../../../cases/memory/execute/ample-quota.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import { ComparisonOrder } from './comparison-order.ts';
import { type LadderWork, QuotaLadder, type QuotaRepeater } from './quota-ladder.ts';
import type { SampledStatement } from './samples.ts';
import { allEnded, onBoth, type Sides } from './sides.ts';

/** A slower statement would take the time of many others. */
const BASELINE_US = 10 * SECOND_US;

export interface DegradationWork extends Omit<LadderWork, 'sides' | 'aimedBytes'> {
  readonly pairs: readonly Sides<QuotaRepeater>[];
  /** Statements that the search has not run. */
  readonly fixed: readonly Scenario[];
  /** The time that remains for it. */
  leftUs(): number;
}

/** Resolves to the statements that it has compared. */
export async function findDegradations(
  sampled: readonly SampledStatement[],
  { pairs, fixed, leftUs, ...shared }: DegradationWork,
): Promise<SampledStatement[]> {
  const isOver = (): boolean => leftUs() <= 0 || shared.stopping();
  const isAimed = sampled.some(({ changedLines }) => changedLines !== undefined);
  const statements = [...sampled];
  const due = [...fixed];
  await allEnded(
    pairs.map(async ({ build }) => {
      for (let next = due.shift(); next !== undefined && !isOver(); next = due.shift())
        statements.push(isAimed ? await withChangedLines(next, build) : asFixed(next));
    }),
  );
  const order = new ComparisonOrder(statements);
  const compared: SampledStatement[] = [];
  const compareOn = async (sides: Sides<QuotaRepeater>): Promise<void> => {
    for (let next = order.next(); next !== undefined && !isOver(); next = order.next(next)) {
      const statement = next;
      const found: LadderWork['found'] = (record) => {
        order.found(statement);
        shared.found(record);
      };
      const aimedBytes = order.aimedQuotaOf(statement);
      if (await compareStatement(statement.scenario, { ...shared, sides, found, aimedBytes }))
        compared.push(statement);
    }
  };
  await allEnded(pairs.map(compareOn));
  return compared;
}

function asFixed(scenario: Scenario): SampledStatement {
  return { scenario, operators: [], isFixed: true };
}

async function withChangedLines(
  scenario: Scenario,
  build: QuotaRepeater,
): Promise<SampledStatement> {
  const unknown = { plan: '', operators: [], needBytes: AMPLE_QUOTA_BYTES, tookUs: 0 };
  const { changedLines = [] } = (await build.executeOnce({ ...unknown, scenario })) ?? {};
  return { ...asFixed(scenario), changedLines };
}

async function compareStatement(scenario: Scenario, work: LadderWork): Promise<boolean> {
  const { build, base } = await onBoth((side) =>
    work.sides[side].baselineOf({ scenario }, BASELINE_US),
  );
  if (typeof build === 'string' || typeof base === 'string') return false;
  // The optimizer may choose another plan on equal builds too, as their statistics are loaded.
  if (shapeOf(build.plan) !== shapeOf(base.plan)) return false;
  return new QuotaLadder({ build, base }, work).descend();
}

function shapeOf(plan: string): string {
  return plan.replaceAll(/(?:_\d+)?(?:\(\w+\))? +[\d.]+ .*/g, '');
}
