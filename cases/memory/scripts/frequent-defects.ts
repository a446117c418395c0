/**
 * Keeps a defect that many statements of the scripts meet from taking the time of the others. A
 * leak or a panic makes its statement climb a second time, and a hang ends its script and restarts
 * the server. Neither teaches anything new once the defect has a few examples.
 */

import { cached } from '../../../base/cached.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import { judge } from '../../../checker/contract/judge.ts';
import { suspectsAmong } from '../../../checker/contract/operators.ts';
import { signatureOf } from '../../../checker/contract/signature.ts';

/** A label needs this many statements to name a changed line. */
const ENOUGH_STATEMENTS = 3;

/** A defect with enough examples may take this share of the time that is spent under pressure. */
const SHARE_OF_TIME = 0.1;

/** What a hang or a crash costs besides its statement: a restart, and the rest of its script. */
const RESTART_US = 10 * SECOND_US;

/** Even if every plan leads to a defect, most statements must still get pressure. */
const PRESSED_FOR_EACH_SPARED = 3;

interface Defect {
  statements: number;
  /** The distinct lists of suspected operators among those statements. */
  readonly plans: Map<string, readonly string[]>;
  lostUs: number;
}

export class FrequentDefects {
  /** False if the user has named the scripts, and so has asked for pressure on every statement. */
  maySpare = true;
  private readonly defects = new Map<string, Defect>();
  /** For each signature, the operators and the changed line of each climb that was repeated. */
  private readonly located = new Map<string, string[]>();
  private spentUs = 0;
  private pressed = 0;
  private spared = 0;

  /**
   * Whether a climb is worth repeating to find the quota of its violations. Two defects can share a
   * signature, so it always is for other operators or another changed line.
   */
  shouldLocate(record: ExecutionRecord, changedLine = ''): boolean {
    const context = `${suspectsAmong(record.operators)} ${changedLine}`;
    const areWanted = judge(record).map((violation) => {
      const earlier = cached(this.located, signatureOf(violation), () => []);
      const isWanted = earlier.length < ENOUGH_STATEMENTS || !earlier.includes(context);
      if (isWanted) earlier.push(context);
      return isWanted;
    });
    return areWanted.includes(true);
  }

  /** Takes the records of one statement, and the time that its pressure took. */
  learn(records: readonly ExecutionRecord[], tookUs: number, needsRestart: boolean): void {
    const costUs = tookUs + (needsRestart ? RESTART_US : 0);
    this.spentUs += costUs;
    this.pressed++;
    const flawed = records.filter(({ operators }) => operators !== undefined);
    const signatures = new Set(flawed.flatMap((record) => judge(record).map(signatureOf)));
    const plan = suspectsAmong(flawed[0]?.operators);
    for (const signature of signatures) {
      const defect = cached(this.defects, signature, () => ({
        statements: 0,
        plans: new Map(),
        lostUs: 0,
      }));
      defect.lostUs += costUs;
      defect.statements++;
      defect.plans.set(plan.join(), plan);
    }
  }

  /**
   * Whether a statement runs without pressure, because it would probably meet a defect that has had
   * its share of the time.
   *
   * @param readOperators is called only if there is such a defect
   */
  async spares(readOperators: () => Promise<readonly string[]>): Promise<boolean> {
    if (!this.maySpare || this.pressed < PRESSED_FOR_EACH_SPARED * (this.spared + 1)) return false;
    const costly = [...this.defects.values()].filter(
      ({ statements, lostUs }) =>
        statements >= ENOUGH_STATEMENTS && lostUs > SHARE_OF_TIME * this.spentUs,
    );
    if (costly.length === 0) return false;
    const operators = await readOperators();
    const isAlike = (plan: readonly string[]): boolean =>
      plan.length > 0 && plan.every((name) => operators.includes(name));
    const isSpared = costly.some(({ plans }) => [...plans.values()].some(isAlike));
    if (isSpared) this.spared++;
    return isSpared;
  }
}
