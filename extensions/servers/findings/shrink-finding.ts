/**
 * Turns a finding into a short script that shows it reliably:
 *
 *     drop all that is unused ─▶ one reduction after another ─▶ shorten the output
 *                             ─▶ choose the quota ─▶ measure the rate of the whole script
 *
 * Candidates share their tables while they can. Only the last step creates them every time. The
 * quota of a candidate is scaled with the memory that it still needs. Many findings are races, so a
 * candidate must fail three times, at nearly the rate of the first.
 */
import { SECOND_US } from '../../../base/time-units.ts';
import { isMarginalExcess } from '../../../checker/contract/excess-memory.ts';
import type { ContractFinding, Rate } from '../../../checker/contract/finding.ts';
import { CURSOR, operatorsIn } from '../../../checker/contract/operators.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import { isPlainSql } from '../../../checker/contract/scenario-sql.ts';
import { FUNCTION_TRIGGERS } from '../../../checker/contract/triggers.ts';
import { printsManyRows, type Repro } from '../../../reports/bug-report/repro-steps.ts';
import { mostReliable, scaledVariants, shareOf, type TriedScript } from './reliable-pressure.ts';
import { type FindingRepeater, notRepeated, type Repeated } from './repeater.ts';
import { REPETITIONS } from './repetitions.ts';
import type { Baseline } from './script-runner.ts';
import { firstCandidates, REDUCTIONS, withBareTables, withoutUnread } from './smaller-scenarios.ts';

/** A candidate must fail this often, so that a lucky race does not replace a reliable script. */
const FAILURES = 3;

/** A first candidate that fails this often ends the search for one. */
const GOOD_SHARE = 0.5;

/** After the budget: the time for the output and the quota, and that for the rate. */
const FINISH_US = 30 * SECOND_US;
const RATE_US = 60 * SECOND_US;

/** The longest that a finding takes beyond its budget, apart from a statement that still runs. */
export const AFTER_BUDGET_US = FINISH_US + RATE_US;

/** Otherwise TiDB does not sort the rows of a derived table. */
const KEEP_ORDER = 'SET tidb_remove_orderby_in_subquery = OFF';

const ONLY_WHOLE = 'its right outcome is known only for this script, so it cannot be reduced';

export interface ShrunkFinding extends Repeated {
  readonly candidates: number;
  /** Whether no further reduction fails. */
  readonly isComplete: boolean;
}

type Executor = Pick<
  FindingRepeater,
  'begin' | 'obstacleTo' | 'baselineOf' | 'columnsOf' | 'execute' | 'nowUs' | 'isOwn'
>;

export interface ShrinkLimits {
  /** For the candidates. */
  readonly budgetUs: number;
  stopping(): boolean;
  /** Is told the finding with each smaller script. */
  smaller?(finding: ContractFinding): void;
}

export function isIrreducible({ scenario }: ContractFinding): boolean {
  return (scenario?.onBase ?? scenario?.mustSpill ?? scenario?.mustCancel) !== undefined;
}

/** Reduces a finding, and measures the rate of its script. */
export async function shrinkFinding(
  repeater: Executor,
  original: ContractFinding,
  limits: ShrinkLimits,
): Promise<ShrunkFinding> {
  const obstacle = isIrreducible(original) ? ONLY_WHOLE : repeater.obstacleTo(original);
  if (obstacle !== undefined)
    return { ...notRepeated(original, obstacle), candidates: 0, isComplete: false };
  repeater.begin();
  return new Shrinker(repeater, original, limits).shrink();
}

class Shrinker {
  private readonly tried = new Set<string>();
  private readonly saved: Repro;
  private untilUs: number;
  /** The smallest script that has failed. */
  private best: TriedScript | undefined = undefined;
  /** The executions that a candidate gets, by the rate of the first that failed. */
  private tries = REPETITIONS;

  constructor(
    private readonly repeater: Executor,
    private readonly original: ContractFinding,
    private readonly limits: ShrinkLimits,
  ) {
    const scenario = withoutUnread(original.scenario as Scenario, original.plan ?? '');
    this.saved = { ...original, scenario };
    this.untilUs = repeater.nowUs() + limits.budgetUs;
  }

  async shrink(): Promise<ShrunkFinding> {
    const { original, repeater } = this;
    // Only a wrong result compares the written rows.
    const { contents: _, ...rest } = this.saved.scenario;
    const scenario = original.kind === 'wrong result' ? this.saved.scenario : rest;
    // Every candidate that hangs would stay on an existing server.
    const mayReduce = original.kind !== 'hang' || repeater.isOwn;
    if (mayReduce) await this.start(scenario);
    const first = this.best?.baseline;
    // A shorter statement may no longer need a setting or a protocol that the longer one did.
    let before: TriedScript | undefined;
    while (before !== this.best) {
      before = this.best;
      await this.reduce();
    }
    const isComplete = this.best !== undefined && !this.isOver();
    await this.finish();
    // A rare race may have escaped every candidate, and new tables may behave differently.
    const [bare] = withBareTables(scenario, original.plan ?? '');
    const best = this.best?.baseline;
    const smallest = best
      ? { ...best, scenario: withoutUnread(best.scenario, best.plan) }
      : { kind: original.kind, scenario: bare };
    const measured = await this.measure(first && first !== best ? [smallest, first] : [smallest]);
    return { ...measured, candidates: this.tried.size, isComplete };
  }

  /** Finds the first script that fails, among those that drop much at once. */
  private async start(scenario: Scenario): Promise<void> {
    for (const candidate of firstCandidates(scenario, this.original.plan ?? '')) {
      const baseline = await this.baselineOfNew({ scenario: candidate });
      if (baseline === undefined) continue;
      const tried = await mostReliable(baseline, this.execute, FAILURES);
      if (shareOf(tried) > (this.best ? shareOf(this.best) : 0)) this.adopt(tried);
      if (shareOf(tried) >= GOOD_SHARE) break;
    }
    if (this.best !== undefined)
      this.tries = Math.min(REPETITIONS, Math.ceil(FAILURES / shareOf(this.best)) + 1);
  }

  private async reduce(): Promise<void> {
    for (const reduction of REDUCTIONS) {
      const candidatesOf = ({ baseline, example }: TriedScript): Scenario[] =>
        reduction(baseline.scenario, { plan: baseline.plan, reached: example?.event });
      let candidates = this.best ? candidatesOf(this.best) : [];
      for (let next = candidates.shift(); next !== undefined; next = candidates.shift()) {
        const smaller = await this.attempt({ scenario: next });
        if (smaller !== undefined) candidates = candidatesOf(smaller);
      }
    }
  }

  /** The steps that a report needs even if the budget has run out. */
  private async finish(): Promise<void> {
    if (this.best === undefined) return;
    this.untilUs = this.repeater.nowUs() + FINISH_US;
    const { scenario, plan } = this.best.baseline;
    for (const bare of withBareTables(scenario, plan))
      if (await this.attempt({ scenario: bare })) break;
    await this.shortenOutput(this.best.baseline);
    const reliable = await mostReliable(this.best.baseline, this.execute, 2 * FAILURES);
    if (reliable.rate.failed >= FAILURES && isAsClear(reliable, this.best)) this.adopt(reliable);
  }

  /** An error or a hang prints no rows, so its statement stays as it is. */
  private async shortenOutput(baseline: Baseline): Promise<void> {
    const { scenario, output } = baseline;
    const printsRows = ['wrong result', 'excess memory'].includes(this.original.kind);
    const isPlain = isPlainSql(scenario) && scenario.protocol === undefined;
    if (!printsRows || !isPlain || output === undefined || !printsManyRows(baseline)) return;
    const checksumOf = await this.repeater.columnsOf(baseline);
    if (checksumOf === undefined) return;
    const sorted = { ...scenario, settings: [...scenario.settings, KEEP_ORDER] };
    for (const candidate of /\bORDER\s+BY\b/i.test(scenario.sql) ? [scenario, sorted] : [scenario])
      if (await this.attempt({ scenario: candidate, output: { ...output, checksumOf } })) return;
  }

  /** The rate of the first of the scripts that fails as a whole, or else that of the saved one. */
  private async measure(scripts: readonly Repro[]): Promise<Repeated> {
    const { repeater, original } = this;
    const untilUs = repeater.nowUs() + RATE_US;
    let repeated = notRepeated(original, 'interrupted');
    for (const script of [...scripts, this.saved]) {
      if (this.limits.stopping()) break;
      const baseline = await repeater.baselineOf(script);
      if (typeof baseline === 'string') {
        repeated = notRepeated(original, baseline);
        continue;
      }
      // A script that does not fail leaves half of the remaining time to the next.
      const isLast = script === this.saved;
      const giveUpUs = isLast ? untilUs : (repeater.nowUs() + untilUs) / 2;
      const isEnough = ({ failed, of }: Rate): boolean =>
        of >= REPETITIONS || (of > 0 && repeater.nowUs() > (failed > 0 ? untilUs : giveUpUs));
      const measured = await repeater.execute(original, baseline, isEnough, true);
      if (measured.rate.failed > 0 || isLast) return measured;
    }
    return repeated;
  }

  /** Adopts a candidate if it fails about as often as the first script did. */
  private async attempt(candidate: Repro): Promise<TriedScript | undefined> {
    const { best, tries } = this;
    const baseline = best && (await this.baselineOfNew(candidate));
    if (best === undefined || baseline === undefined) return undefined;
    const isDecided = ({ failed, of }: Rate): boolean =>
      failed >= FAILURES || failed + tries - of < FAILURES || (failed === 0 && of >= tries / 2);
    for (const variant of scaledVariants(baseline, best.baseline)) {
      const tried = await this.execute(variant, isDecided);
      if (tried.rate.failed >= FAILURES && isAsClear(tried, best)) return this.adopt(tried);
    }
    return undefined;
  }

  /** Undefined if it was tried before, cannot run, or has lost what the signature names. */
  private async baselineOfNew(candidate: Repro): Promise<Baseline | undefined> {
    const key = keyOf(candidate);
    if (this.isOver() || this.tried.has(key) || key === (this.best && keyOf(this.best.baseline)))
      return undefined;
    this.tried.add(key);
    const baseline = await this.repeater.baselineOf({ ...candidate, kind: this.original.kind });
    return typeof baseline !== 'string' && keepsCause(this.original, baseline)
      ? baseline
      : undefined;
  }

  private readonly execute = async (
    baseline: Baseline,
    isEnough: (rate: Rate) => boolean,
  ): Promise<TriedScript> => {
    const isDone = (rate: Rate): boolean => isEnough(rate) || this.isOver();
    return { ...(await this.repeater.execute(this.original, baseline, isDone)), baseline };
  };

  private adopt(tried: TriedScript): TriedScript {
    this.best = tried;
    this.limits.smaller?.(tried.finding);
    return tried;
  }

  private isOver(): boolean {
    return this.limits.stopping() || this.repeater.nowUs() > this.untilUs;
  }
}

function isAsClear(candidate: Repeated, current: Repeated): boolean {
  return [losesRows, hasClearPeak].every((shows) => shows(candidate) || !shows(current));
}

/** Otherwise the rows would be cut until the peak is only just above its bound. */
function hasClearPeak({ finding, example }: Repeated): boolean {
  return finding.kind === 'excess memory' && example !== undefined && !isMarginalExcess(example);
}

/** Lost rows are always wrong, but a cut may leave values that depend on the order of a spill. */
function losesRows({ example }: Repeated): boolean {
  return (example?.rows ?? 0) < (example?.referenceRows ?? 0);
}

function keyOf({ scenario, output }: Repro): string {
  return JSON.stringify([scenario, output?.checksumOf]);
}

/**
 * Another defect may have the same symptom. So a candidate keeps one of the operators that the
 * signature names, and one of its functions.
 */
function keepsCause({ parts, plan = '' }: ContractFinding, candidate: Baseline): boolean {
  const { suspects = [], triggers = [] } = parts;
  const operators = [...operatorsIn(plan), CURSOR].filter((name) => suspects.includes(name));
  const families = Object.entries(FUNCTION_TRIGGERS).filter(([name]) => triggers.includes(name));
  const calls = candidate.scenario.sql.match(/\w+(?=\s*\()/g) ?? [];
  return (
    (operators.length === 0 || operators.some((name) => candidate.operators.includes(name))) &&
    (families.length === 0 || families.some(([, family]) => calls.some((one) => family.test(one))))
  );
}
