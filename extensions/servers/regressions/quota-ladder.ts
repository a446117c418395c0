/** Executes one statement on both builds under falling quotas, until their outcomes differ. */
import { changeBetween, quotaOutcomeOf } from '../../../checker/contract/degradation.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import { judge } from '../../../checker/contract/judge.ts';
import { suspectsAmong } from '../../../checker/contract/operators.ts';
import type { BaseOutcome, QuotaOutcome } from '../../../checker/contract/scenario.ts';
import type { QueryResult } from '../../../cluster/shared/session.ts';
import type { FindingRepeater } from '../findings/repeater.ts';
import type { Baseline } from '../findings/script-runner.ts';
import { onBoth, type Sides } from './sides.ts';

/** The units of `FormatBytes` in TiDB's `util/memory`. */
const UNITS = ['Bytes', 'KB', 'MB', 'GB'];

/** The builds must differ under two quotas that are this far apart. */
const MARGIN = 1.25;

/** Below this, one chunk of rows or the session itself decides whether a statement fits. */
const LEAST_QUOTA_BYTES = 128 * 1024;

/** A statement gets at most so many quotas, each half of the one before. */
const HALVINGS = 6;

/** The need of the base is measured to within this factor. */
const PRECISION = 1.1;

export type QuotaRepeater = Pick<FindingRepeater, 'baselineOf' | 'executeOnce' | 'analyzedPlan'>;

export interface LadderWork {
  readonly sides: Sides<QuotaRepeater>;
  stopping(): boolean;
  /** Is told each execution on the build that has a violation, which may be a degradation. */
  found(record: ExecutionRecord): void;
}

export class QuotaLadder {
  private isBroken = false;
  private readonly spilledBy = new Set<string>();

  constructor(
    private readonly baselines: Sides<Baseline>,
    private readonly work: LadderWork,
  ) {}

  /** Resolves to whether the builds could be compared under any quota. */
  async descend(): Promise<boolean> {
    const fitsBytes = await this.leastQuotaInMemory();
    if (fitsBytes === undefined) return false;
    // These two quotas show the smallest differences that count.
    const [aboveBytes, belowBytes] = [fitsBytes * MARGIN, fitsBytes / PRECISION / MARGIN];
    const halvings = Array.from({ length: HALVINGS }, (_, step) => belowBytes / 2 ** step);
    const quotas = [aboveBytes, ...halvings].filter((bytes) => bytes >= LEAST_QUOTA_BYTES);
    let isCompared = false;
    for (const bytes of quotas) {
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
   * The quota under which the base just completes in memory. A query needs its peak, but the peak
   * of a write leaves out its transaction's buffer, which counts against the quota too. A statement
   * that streams its rows on the base gets the least quota, because the build may keep them all.
   */
  private async leastQuotaInMemory(): Promise<number | undefined> {
    const needBytes = Math.max(this.baselines.base.needBytes, LEAST_QUOTA_BYTES);
    let lacksBytes = needBytes / Math.sqrt(PRECISION);
    let fitsBytes = lacksBytes * PRECISION;
    for (let step = 0; ; step++) {
      const outcome = await this.outcome('base', fitsBytes);
      if (outcome === 'completed') break;
      if (outcome === undefined || step === HALVINGS) return undefined;
      [lacksBytes, fitsBytes] = [fitsBytes, 2 * fitsBytes];
    }
    while (fitsBytes > lacksBytes * PRECISION) {
      const bytes = Math.sqrt(lacksBytes * fitsBytes);
      if ((await this.outcome('base', bytes)) === 'completed') fitsBytes = bytes;
      else lacksBytes = bytes;
    }
    return fitsBytes;
  }

  /**
   * Near the quota at which an outcome changes, equal builds differ too. So this looks for a quota
   * under which the difference remains although the base has a margin against it.
   */
  private async nominate(bytes: number, change: 'worse' | 'escapes'): Promise<boolean> {
    const against = change === 'worse' ? 1 / MARGIN : MARGIN;
    for (const power of [0, 0.5, 1]) {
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
    // A plan does not show the operators of the subqueries that the optimizer has executed.
    const { operators } = baselines.build;
    const suspects =
      operators.join() === 'Projection' ? [] : suspectsAmong(operators, [...this.spilledBy]);
    return {
      outcome,
      quotaBytes: rounded(quotaBytes),
      operators: changed ? [changed] : suspects,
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

/**
 * The operator whose memory has grown most from one EXPLAIN ANALYZE to another. Undefined unless it
 * has grown by both `factor` and `leastBytes`.
 */
function changedOperator(
  from: QueryResult | undefined,
  to: QueryResult | undefined,
  factor: number,
  leastBytes: number,
): string | undefined {
  if (from === undefined || to === undefined) return undefined;
  const before = memoryByOperator(from);
  const growths = [...memoryByOperator(to)].flatMap(([operator, bytes]) => {
    const earlier = before.get(operator) ?? 0;
    const isClear = bytes >= factor * earlier && bytes - earlier >= leastBytes;
    return isClear ? [{ operator, bytes: bytes - earlier }] : [];
  });
  return growths.sort((a, b) => b.bytes - a.bytes)[0]?.operator;
}

function memoryByOperator({ columns, rows }: QueryResult): Map<string, number> {
  const sums = new Map<string, number>();
  for (const row of rows) {
    const cell = (column: string): string => String(row[columns.indexOf(column)]);
    const [operator = ''] = /[A-Za-z]+(?:_[A-Za-z]+)*/.exec(cell('id')) ?? [];
    const [amount, unit = ''] = cell('memory').split(' ');
    const bytes = UNITS.includes(unit) ? Number(amount) * 1024 ** UNITS.indexOf(unit) : 0;
    sums.set(operator, (sums.get(operator) ?? 0) + bytes);
  }
  return sums;
}
