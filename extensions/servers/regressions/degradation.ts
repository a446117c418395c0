/**
 * Looks for statements that degrade worse than on the base. It only nominates them: the test of
 * `by-script.ts` then decides with new executions, and what it does not confirm is dropped.
 */

import { groupBy } from '../../../base/group-by.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { suspectsAmong } from '../../../checker/contract/operators.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import { type LadderWork, QuotaLadder, type QuotaRepeater } from './quota-ladder.ts';
import type { SampledStatement } from './samples.ts';
import { allEnded, onBoth, type Sides } from './sides.ts';

/** A slower statement would take the time of many others. */
const BASELINE_US = 10 * SECOND_US;

export interface DegradationWork extends Omit<LadderWork, 'sides'> {
  readonly pairs: readonly Sides<QuotaRepeater>[];
  /** These are compared before the statements of the search, while the time lasts. */
  readonly first: readonly Scenario[];
  readonly untilUs: number;
  nowUs(): number;
}

interface PairWork extends Omit<DegradationWork, 'pairs' | 'first'>, LadderWork {
  /** How often all pairs together have compared each set of operators. */
  readonly uses: Map<string, number>;
}

/** Resolves to the number of statements that it has compared. */
export async function findDegradations(
  statements: readonly SampledStatement[],
  { pairs, first, ...shared }: DegradationWork,
): Promise<number> {
  const uses = new Map<string, number>();
  const due = [...first];
  const compareOn = async (sides: Sides<QuotaRepeater>, pair: number): Promise<number> => {
    const work = { ...shared, sides, uses };
    let compared = 0;
    while (due.length > 0 && work.nowUs() < work.untilUs && !work.stopping())
      if (await compareStatement(due.shift() as Scenario, work)) compared++;
    const own = statements.filter((_, at) => at % pairs.length === pair);
    return compared + (await compareStatements(own, work));
  };
  return (await allEnded(pairs.map(compareOn))).reduce((sum, count) => sum + count);
}

async function compareStatements(
  statements: readonly SampledStatement[],
  work: PairWork,
): Promise<number> {
  const byTables = [...groupBy(statements, ({ scenario }) => scenario.setup.join()).values()];
  let left = statements.length;
  let compared = 0;
  for (const group of byTables) {
    const untilUs = work.nowUs() + ((work.untilUs - work.nowUs()) * group.length) / left;
    left -= group.length;
    const open: SampledStatement[] = [...group];
    while (open.length > 0 && work.nowUs() < untilUs && !work.stopping()) {
      const { scenario } = takeNewest(open, work.uses);
      if (await compareStatement(scenario, work)) compared++;
    }
  }
  return compared;
}

/** Takes the statement whose operators were compared least, and of those the simplest. */
function takeNewest(open: SampledStatement[], uses: Map<string, number>): SampledStatement {
  const keyOf = ({ operators, scenario }: SampledStatement): string =>
    `${suspectsAmong(operators)} ${scenario.protocol}`;
  const usesOf = (one: SampledStatement): number => uses.get(keyOf(one)) ?? 0;
  open.sort((a, b) => usesOf(a) - usesOf(b) || a.operators.length - b.operators.length);
  const next = open.shift() as SampledStatement;
  uses.set(keyOf(next), usesOf(next) + 1);
  return next;
}

async function compareStatement(scenario: Scenario, work: PairWork): Promise<boolean> {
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
