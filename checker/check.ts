import type { Evidence } from '../cluster/shared/evidence.ts';
import type { CheckResult } from './checker.ts';
import type { ChainExcerpt } from './ledger/chain-excerpt.ts';

/** Name and wording of a check, as reports and the manual show them. */
export interface CheckInfo {
  readonly name: string;
  /** The rule in one line. */
  readonly rule: string;
  /** Singular noun for one examined case: `transfer`, `quota breach`. */
  readonly unit: string;
}

/** The one form of every check: a named rule, tested against its input. */
export interface Check<Input> extends CheckInfo {
  /** Reports violations to `findings`, and returns the number of cases that it examined. */
  run(findings: Findings, input: Input): number;
}

/** A violation, as a check describes it. */
export interface Finding {
  /** One sentence; the headline of the report, if this violation decides the verdict. */
  readonly cause: string;
  readonly evidence: Evidence;
  /** Indices of a few operations that show the violation. */
  readonly ops?: readonly number[];
  /** The entries of a ledger account that show the violation. */
  readonly chain?: ChainExcerpt;
}

type Outcome = Omit<CheckResult, 'name' | 'examined' | 'unit'>;

/**
 * Collects the violations that a check finds. Only the earliest is reported in full, because later
 * ones are usually its consequences.
 */
export class Findings {
  /** Remark that is reported if the check is valid. */
  note: string | undefined = undefined;
  private count = 0;
  private first: Outcome | undefined = undefined;
  private doubt: Outcome | undefined = undefined;
  private totals: Readonly<Record<string, number>> = {};

  /** Adds to a total that a note reports, and returns it. It covers all batches of the input. */
  total(name: string, more: number): number {
    const total = (this.totals[name] ?? 0) + more;
    this.totals = { ...this.totals, [name]: total };
    return total;
  }

  copy(): Findings {
    return Object.assign(new Findings(), this);
  }

  /**
   * Reports a violation. `atUs` is {@link NO_TIME} if its time is not known. `describe` is called
   * at once, but only if the violation is the earliest so far.
   */
  add(atUs: number, describe: () => Finding): void {
    this.count++;
    if (this.first !== undefined && atUs >= (this.first.atUs ?? NO_TIME)) return;
    this.first = { verdict: 'invalid', ops: [], ...describe(), ...(atUs !== NO_TIME && { atUs }) };
  }

  /** Makes the verdict `unknown`, unless a violation is found. */
  inconclusive(cause: string, ops: readonly number[] = []): void {
    this.doubt = { verdict: 'unknown', cause, ops };
  }

  outcome(): Outcome {
    const { first, count, note } = this;
    if (first === undefined) {
      return this.doubt ?? { verdict: 'valid', cause: '', ops: [], ...(note && { note }) };
    }
    return count === 1 ? first : { ...first, cause: `${first.cause} (and ${count - 1} more)` };
  }
}

/** Time of a violation that has none, such as a difference found after the run. */
export const NO_TIME = Number.POSITIVE_INFINITY;

/** Runs a check. One that throws is `unknown`, unless it had already found a violation. */
export function runCheck<Input>(check: Check<Input>, input: Input): CheckResult {
  return new BatchedCheck(check).resultWith(input);
}

/** A check whose cases are independent, so that a long run can pass them in batches. */
export class BatchedCheck<Input> {
  private readonly findings = new Findings();
  private examined = 0;

  constructor(private readonly check: Check<Input>) {}

  add(batch: Input): void {
    this.examined += this.run(this.findings, batch);
  }

  /** The result of the batches so far and of one more, which is not added. */
  resultWith(batch: Input): CheckResult {
    const { name, unit } = this.check;
    const findings = this.findings.copy();
    const examined = this.examined + this.run(findings, batch);
    return { name, ...findings.outcome(), examined, unit };
  }

  private run(findings: Findings, batch: Input): number {
    try {
      return this.check.run(findings, batch);
    } catch (error) {
      findings.inconclusive(`the checker itself failed: ${String(error)}`);
      return 0;
    }
  }
}

/** Runs checks in order. A string in place of the input says why it is missing. */
export function runChecks<Input extends object>(
  checks: readonly Check<Input>[],
  input: Input | string,
): CheckResult[] {
  if (typeof input !== 'string') return checks.map((check) => runCheck(check, input));
  return checks.map((check) => ({ ...notRun(check), verdict: 'unknown', cause: input }));
}

/** The result of a check that does not apply to this kind of run. */
export function notExercised(check: CheckInfo, reason: string): CheckResult {
  return { ...notRun(check), note: reason };
}

function notRun({ name, unit }: CheckInfo): CheckResult {
  return { name, verdict: 'valid', cause: '', ops: [], examined: 0, unit };
}
