/**
 * Executes one statement on both builds until they differ: with ample memory, under falling quotas,
 * several times in one session, and with a KILL. It compares how each execution ends, and if they
 * end alike, their figures (`figure-differences.ts`).
 */

import { AMPLE_QUOTA_BYTES } from '../../../cases/memory/execute/ample-quota.ts';
import {
  changeBetween,
  comparableOutcomeOf,
  hidesCode,
  quotaOutcomeOf,
} from '../../../checker/contract/degradation.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import { judge } from '../../../checker/contract/judge.ts';
import { linesOfAny } from '../../../checker/contract/line-counts.ts';
import { suspectsAmong } from '../../../checker/contract/operators.ts';
import type { BaseOutcome, QuotaOutcome, Scenario } from '../../../checker/contract/scenario.ts';
import { codeOf } from '../../../checker/errors/errors.ts';
import { isWrite } from '../../../reports/bug-report/repro-steps.ts';
import type { FindingRepeater } from '../findings/repeater.ts';
import type { Baseline } from '../findings/script-runner.ts';
import { differingFigure } from './figure-differences.ts';
import { onBoth, type Sides } from './sides.ts';

/** The builds must differ under two quotas that are this far apart. */
const MARGIN = 1.25;

/** Nobody sets a smaller quota, so a build may end worse under one. It still must not escape it. */
const LEAST_QUOTA_BYTES = 128 * 1024;

/** This stops a statement at its first allocations. */
const TINY_QUOTA_BYTES = 128;

/** A statement gets at most so many quotas, each half of the one before. */
const HALVINGS = 6;

/** The need of the base is measured to within this factor. */
const PRECISION = 1.1;

/** A figure must differ in so many executions on each build. */
const MEASUREMENTS = 4;

const EXECUTIONS_IN_SESSION = 4;

/** A quicker statement ends too soon for a KILL to show a difference. */
const LEAST_KILLED_US = 100_000;

export type QuotaRepeater = Pick<FindingRepeater, 'baselineOf' | 'executeOnce'>;

export interface LadderWork {
  readonly sides: Sides<QuotaRepeater>;
  /** A quota that leads the statement into the change, which the falling quotas may all miss. */
  readonly aimedBytes?: number | undefined;
  stopping(): boolean;
  /** Is told each execution on the build that has a violation, which may be a degradation. */
  found(record: ExecutionRecord): void;
}

/** The changes to a statement's scenario for one execution. */
type Step = Partial<Scenario> & Pick<Scenario, 'quotaBytes'>;

export class QuotaLadder {
  /** After a violation, each further hang or leak would cost seconds, and show nothing new. */
  private hasEnded = false;
  private isCompared = false;
  private readonly onBuild: ExecutionRecord[] = [];

  constructor(
    private readonly baselines: Sides<Baseline>,
    private readonly work: LadderWork,
  ) {}

  /** Resolves to whether the builds could be compared under any quota. */
  async descend(): Promise<boolean> {
    await this.compare(this.withAmpleMemory());
    const { aimedBytes = AMPLE_QUOTA_BYTES } = this.work;
    if (aimedBytes < AMPLE_QUOTA_BYTES) await this.compare({ quotaBytes: aimedBytes });
    const fitsBytes = await this.leastQuotaInMemory();
    if (fitsBytes === undefined) return this.isCompared;
    // These two quotas show the smallest differences that count.
    const aboveBytes = Math.max(fitsBytes * MARGIN, LEAST_QUOTA_BYTES);
    const belowBytes = fitsBytes / PRECISION / MARGIN;
    await this.compare({ quotaBytes: aboveBytes });
    let quotaBytes = belowBytes;
    for (let step = 0; step < HALVINGS; step++, quotaBytes /= 2)
      if ((await this.compare({ quotaBytes })) !== 'spilled') break;
    if (quotaBytes > LEAST_QUOTA_BYTES) await this.compare({ quotaBytes: quotaBytes / 8 });
    await this.compare({ quotaBytes: TINY_QUOTA_BYTES });
    // What follows only repeats these executions, so it would not reach the change either.
    if (linesOfAny(this.onBuild)?.length === 0) return this.isCompared;
    await this.compare(this.repeated(aboveBytes));
    await this.compare(this.repeated(belowBytes));
    const { tookUs } = this.baselines.base;
    const eventAt = Math.round(tookUs / 4000);
    if (tookUs >= LEAST_KILLED_US)
      await this.compare({ quotaBytes: AMPLE_QUOTA_BYTES, event: 'KILL', eventAt });
    return this.isCompared;
  }

  /** EXPLAIN ANALYZE shows the memory of each operator, but cannot show that of a protocol. */
  private withAmpleMemory(): Step {
    const { plan, scenario } = this.baselines.base;
    const isAnalyzed = plan !== '' && (scenario.protocol ?? 'text') === 'text';
    const sql = isAnalyzed ? `EXPLAIN ANALYZE ${scenario.sql}` : scenario.sql;
    return { sql, quotaBytes: AMPLE_QUOTA_BYTES };
  }

  /** A write would see its own rows, so it follows a transaction in which it was rolled back. */
  private repeated(quotaBytes: number): Step {
    const { scenario } = this.baselines.base;
    const { past, sql } = scenario;
    if (past.length > 0 && (isWrite(scenario) || scenario.isScript))
      return { quotaBytes, past: [...past, sql, 'ROLLBACK', ...past] };
    return { quotaBytes, executions: EXECUTIONS_IN_SESSION };
  }

  /** Resolves to the better of the two outcomes. */
  private async compare(step: Step): Promise<QuotaOutcome | undefined> {
    const pair = await this.executeBoth(step);
    if (pair === undefined) return undefined;
    const [build, base] = [quotaOutcomeOf(pair.build), quotaOutcomeOf(pair.base)];
    this.isCompared ||= build !== undefined && base !== undefined;
    const change = changeBetween(build, base);
    if (base === 'cancelled' && this.nominateCode(pair)) return base;
    if (change === undefined) await this.nominateFigure(step, pair);
    else if (change === 'escapes' || step.quotaBytes >= LEAST_QUOTA_BYTES)
      await this.nominateOutcome(step, change);
    return build === 'cancelled' ? base : build;
  }

  /**
   * The quota under which the base just completes in memory. A query needs its peak, but the peak
   * of a transaction leaves out its buffer, and a statement without a plan may report none.
   */
  private async leastQuotaInMemory(): Promise<number | undefined> {
    const { needBytes, scenario, plan } = this.baselines.base;
    if (scenario.past.length === 0 && plan !== '') return needBytes * PRECISION;
    let lacksBytes = needBytes / Math.sqrt(PRECISION);
    let fitsBytes = lacksBytes * PRECISION;
    const outcomeUnder = (quotaBytes: number) => this.outcome('base', { quotaBytes });
    for (let step = 0; ; step++) {
      const outcome = await outcomeUnder(fitsBytes);
      if (outcome === 'completed') break;
      if (outcome === undefined || step === HALVINGS) return undefined;
      [lacksBytes, fitsBytes] = [fitsBytes, 2 * fitsBytes];
    }
    while (fitsBytes > lacksBytes * PRECISION) {
      const bytes = Math.sqrt(lacksBytes * fitsBytes);
      if ((await outcomeUnder(bytes)) === 'completed') fitsBytes = bytes;
      else lacksBytes = bytes;
    }
    return fitsBytes;
  }

  /** Returns whether the build's error lacks the code of the base's. */
  private nominateCode({ build, base }: Sides<ExecutionRecord>): boolean {
    const errorCode = codeOf(base.error ?? '');
    if (!hidesCode(build, errorCode)) return false;
    const scenario = build.scenario as Scenario;
    const { quotaBytes } = scenario;
    const onBase = {
      outcome: 'cancelled',
      quotaBytes,
      operators: this.suspects,
      errorCode,
    } as const;
    this.hasEnded = true;
    this.work.found({ ...build, scenario: { ...scenario, onBase } });
    return true;
  }

  /** Most figures vary with the timing of workers, so one difference is no proof. */
  private async nominateFigure(step: Step, first: Sides<ExecutionRecord>): Promise<void> {
    const pairs = [first];
    while (pairs.length < MEASUREMENTS && differingFigure(pairs) !== undefined) {
      const pair = await this.executeBoth(step);
      if (pair === undefined) return;
      pairs.push(pair);
    }
    const figure = differingFigure(pairs);
    const { build, base } = this.baselines;
    // A build that is slower anyway also takes longer to reach its quota.
    if (figure === undefined || (figure.name === 'seconds' && build.tookUs > 2 * base.tookUs))
      return;
    const scenario = first.build.scenario as Scenario;
    const onBase: BaseOutcome = {
      outcome: comparableOutcomeOf(first.base) as QuotaOutcome,
      quotaBytes: scenario.quotaBytes,
      operators: figure.operator ? [figure.operator] : this.suspects,
      ...(figure.limit < figure.value && { escapes: true }),
      figure,
    };
    this.hasEnded = true;
    const changedLines = linesOfAny(pairs.map((pair) => pair.build));
    this.work.found({
      ...first.build,
      ...(changedLines && { changedLines }),
      scenario: { ...scenario, onBase },
    });
  }

  /**
   * Near the quota at which an outcome changes, equal builds differ too. So this looks for a quota
   * under which the difference remains although the base has a margin against it.
   */
  private async nominateOutcome(step: Step, change: 'worse' | 'escapes'): Promise<void> {
    const against = change === 'worse' ? 1 / MARGIN : MARGIN;
    for (const power of [0, 0.5, 1]) {
      const quotaBytes = step.quotaBytes / against ** power;
      const steps = {
        build: { ...step, quotaBytes },
        base: { ...step, quotaBytes: quotaBytes * against },
      };
      const attempt = () => onBoth((side) => this.outcome(side, steps[side]));
      const first = await attempt();
      if (first.base === undefined || changeBetween(first.build, first.base) !== change) continue;
      const again = await attempt();
      if (again.base !== first.base || again.build !== first.build) continue;
      const onBase = await this.describeBase(first.base, steps.base, change);
      await this.execute('build', { ...steps.build, onBase });
    }
  }

  /** Follows the outcome of the base as far as it lasts, which gives the second quota. */
  private async describeBase(
    outcome: QuotaOutcome,
    step: Step,
    change: 'worse' | 'escapes',
  ): Promise<BaseOutcome> {
    const factor = change === 'worse' ? 1 / 2 : 2;
    let { quotaBytes } = step;
    for (let times = 0; times < HALVINGS / 2; times++) {
      const further = { ...step, quotaBytes: quotaBytes * factor };
      if ((await this.outcome('base', further)) !== outcome) break;
      quotaBytes *= factor;
    }
    const { build, base } = this.baselines;
    const holdsMore = build.needBytes >= MARGIN * base.needBytes;
    return {
      outcome,
      quotaBytes: rounded(quotaBytes),
      operators: this.suspects,
      ...(change === 'escapes' ? { escapes: true } : holdsMore && { holdsMore }),
    };
  }

  private get suspects(): readonly string[] {
    const { operators } = this.baselines.build;
    const spilledBy = this.onBuild.flatMap((record) => record.spilledBy ?? []);
    // A plan does not show the operators of the subqueries that the optimizer has executed.
    return operators.join() === 'Projection' ? [] : suspectsAmong(operators, spilledBy);
  }

  private async outcome(side: keyof Sides, step: Step): Promise<QuotaOutcome | undefined> {
    const record = await this.execute(side, step);
    return record && quotaOutcomeOf(record);
  }

  private async executeBoth(step: Step): Promise<Sides<ExecutionRecord> | undefined> {
    const { build, base } = await onBoth((side) => this.execute(side, step));
    return build && base && !this.hasEnded ? { build, base } : undefined;
  }

  private async execute(side: keyof Sides, step: Step): Promise<ExecutionRecord | undefined> {
    if (this.hasEnded || this.work.stopping()) return undefined;
    const baseline = this.baselines[side];
    const scenario = { ...baseline.scenario, ...step, quotaBytes: rounded(step.quotaBytes) };
    // Only the run of a script knows which of its results SQL decides.
    const result = scenario.isScript ? undefined : baseline.result;
    const record = await this.work.sides[side].executeOnce({ ...baseline, scenario, result });
    if (record !== undefined && side === 'build') this.onBuild.push(record);
    if (record === undefined || judge(record).length === 0) return record;
    if (side === 'build') this.work.found(record);
    this.hasEnded = true;
    return record;
  }
}

/** A large quota is rounded to whole KiB, so that its script is readable. */
function rounded(bytes: number): number {
  const unit = bytes < LEAST_QUOTA_BYTES ? 1 : 1024;
  return Math.max(TINY_QUOTA_BYTES, Math.round(bytes / unit) * unit);
}
