/**
 * Looks for statements that degrade worse than on the base. It only nominates them: the test of
 * `by-script.ts` then decides with new executions, and what it does not confirm is dropped.
 */
import { groupBy } from '../../../base/group-by.ts';
import { changeBetween, quotaOutcomeOf } from '../../../checker/contract/degradation.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import { judge } from '../../../checker/contract/judge.ts';
import { suspectsAmong } from '../../../checker/contract/operators.ts';
import type { BaseOutcome, QuotaOutcome, Scenario } from '../../../checker/contract/scenario.ts';
import type { FindingRepeater } from '../findings/repeater.ts';
import type { Baseline } from '../findings/script-runner.ts';
import { changedOperator } from './changed-operator.ts';
import type { SampledStatement } from './samples.ts';
import { onBoth, type Sides } from './sides.ts';

/** The builds must differ under two quotas that are this far apart. */
const MARGIN = 1.4;

/** Below this, one chunk of rows or the session itself decides whether a statement fits. */
const LEAST_QUOTA_BYTES = 128 * 1024;

/** A statement gets at most so many quotas, each half of the one before. */
const HALVINGS = 6;

export type QuotaRepeater = Pick<FindingRepeater, 'baselineOf' | 'executeOnce' | 'analyzedPlan'>;

export interface DegradationWork {
  readonly sides: Sides<QuotaRepeater>;
  readonly untilUs: number;
  nowUs(): number;
  stopping(): boolean;
  /** Is told each execution on the build that has a violation, which may be a degradation. */
  found(record: ExecutionRecord): void;
}

/** Resolves to the number of statements that it has compared. */
export async function findDegradations(
  statements: readonly SampledStatement[],
  work: DegradationWork,
): Promise<number> {
  const byTables = [...groupBy(statements, ({ scenario }) => scenario.setup.join()).values()];
  const uses = new Map<string, number>();
  let left = statements.length;
  let compared = 0;
  for (const group of byTables) {
    const untilUs = work.nowUs() + ((work.untilUs - work.nowUs()) * group.length) / left;
    left -= group.length;
    const open: SampledStatement[] = [...group];
    while (open.length > 0 && work.nowUs() < untilUs && !work.stopping()) {
      const { scenario } = takeNewest(open, uses);
      // A fixed first quota would always leave the same gaps between the quotas.
      const firstShare = [0.9, 0.75, 0.6][compared % 3] as number;
      if (await compareStatement(scenario, firstShare, work)) compared++;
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

async function compareStatement(
  scenario: Scenario,
  firstShare: number,
  work: DegradationWork,
): Promise<boolean> {
  const { build, base } = await onBoth((side) => work.sides[side].baselineOf({ scenario }));
  if (typeof build === 'string' || typeof base === 'string') return false;
  // The optimizer may choose another plan on equal builds too, as their statistics are loaded.
  if (shapeOf(build.plan) !== shapeOf(base.plan)) return false;
  const needBytes = Math.max(build.needBytes, base.needBytes);
  return new QuotaLadder({ build, base }, work).descend(firstShare * needBytes);
}

function shapeOf(plan: string): string {
  return plan.replaceAll(/(?:_\d+)?(?:\(\w+\))? +[\d.]+ .*/g, '');
}

/** Executes one statement on both builds under falling quotas. */
class QuotaLadder {
  private isBroken = false;
  private readonly spilledBy = new Set<string>();

  constructor(
    private readonly baselines: Sides<Baseline>,
    private readonly work: DegradationWork,
  ) {}

  /** Resolves to whether the builds could be compared under any quota. */
  async descend(firstBytes: number): Promise<boolean> {
    let isCompared = false;
    for (let step = 0; step < HALVINGS && !this.isBroken; step++) {
      const bytes = firstBytes / 2 ** step;
      if (bytes < LEAST_QUOTA_BYTES) break;
      const { build, base } = await onBoth((side) => this.outcome(side, bytes));
      if (build === undefined || base === undefined) break;
      isCompared = true;
      const change = changeBetween(build, base);
      if (change !== undefined && (await this.nominate(bytes, change))) break;
      if (build === 'cancelled' && base === 'cancelled') break;
    }
    return isCompared;
  }

  /**
   * Near the quota at which an outcome changes, equal builds differ too. So this looks for a quota
   * under which the difference remains although the base has a margin against it.
   */
  private async nominate(bytes: number, change: 'worse' | 'escapes'): Promise<boolean> {
    const against = change === 'worse' ? 1 / MARGIN : MARGIN;
    for (const power of [1, 0.5, 0]) {
      const quotaBytes = bytes / against ** power;
      const quotas = { build: quotaBytes, base: quotaBytes * against };
      const attempt = () => onBoth((side) => this.outcome(side, quotas[side]));
      const first = await attempt();
      if (first.base === undefined || changeBetween(first.build, first.base) !== change) continue;
      const again = await attempt();
      if (again.base !== first.base || again.build !== first.build) continue;
      const onBase = await this.describeBase(first.base, quotas.base, change);
      const record = await this.execute('build', quotaBytes, onBase);
      if (record !== undefined && judge(record).length > 0) return true;
    }
    return false;
  }

  /** Follows the outcome of the base as far as it lasts, which gives the second quota. */
  private async describeBase(
    outcome: QuotaOutcome,
    fromBytes: number,
    change: 'worse' | 'escapes',
  ): Promise<BaseOutcome> {
    const { baselines, work } = this;
    const factor = change === 'worse' ? 1 / 2 : 2;
    let quotaBytes = fromBytes;
    for (let step = 0; step < HALVINGS / 2; step++) {
      if ((await this.outcome('base', quotaBytes * factor)) !== outcome) break;
      quotaBytes *= factor;
    }
    const compareOperators = async (): Promise<string | undefined> => {
      const { build, base } = await onBoth((side) =>
        work.sides[side].analyzedPlan(baselines[side].scenario),
      );
      const [from, to] = change === 'worse' ? [base, build] : [build, base];
      return changedOperator(from, to, MARGIN, fromBytes / 4);
    };
    // The peak of a reader varies with the timing of its responses, so one difference is no proof.
    const first = await compareOperators();
    const changed = first !== undefined && first === (await compareOperators()) && first;
    const spilledBy = [...this.spilledBy];
    return {
      outcome,
      quotaBytes: rounded(quotaBytes),
      operators: changed ? [changed] : suspectsAmong(baselines.build.operators, spilledBy),
      ...(change === 'escapes' ? { escapes: true } : changed !== false && { holdsMore: true }),
    };
  }

  private async outcome(side: keyof Sides, bytes: number): Promise<QuotaOutcome | undefined> {
    const record = await this.execute(side, bytes);
    for (const operator of record?.spilledBy ?? []) this.spilledBy.add(operator);
    return record && quotaOutcomeOf(record);
  }

  private async execute(
    side: keyof Sides,
    bytes: number,
    onBase?: BaseOutcome,
  ): Promise<ExecutionRecord | undefined> {
    if (this.isBroken || this.work.stopping()) return undefined;
    const baseline = this.baselines[side];
    const scenario = {
      ...baseline.scenario,
      quotaBytes: rounded(bytes),
      ...(onBase && { onBase }),
    };
    const record = await this.work.sides[side].executeOnce({ ...baseline, scenario });
    if (record === undefined || judge(record).length === 0) return record;
    if (side === 'build') this.work.found(record);
    // Each further hang or leak would cost seconds, and show nothing new.
    this.isBroken = true;
    return record;
  }
}

/** To whole KiB, so that a script has a readable quota. */
function rounded(bytes: number): number {
  return Math.max(1, Math.round(bytes / 1024)) * 1024;
}
