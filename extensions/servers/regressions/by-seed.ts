/** Labels violations by repeating their whole run, with its faults, on each build in turn. */
import { harmsData } from '../../../rules/harm.ts';
import type { Label } from '../../../rules/label.ts';
import type { Violation } from '../../../rules/violation.ts';
import { entryOf } from '../../../runner/signatures/entry.ts';
import { type BuildRates, describeRates } from './evidence.ts';
import type { Sides } from './sides.ts';

/** A repetition takes minutes, so each build gets at most so many. */
export const SEED_REPETITIONS = 3;

/**
 * The largest chance, over all rates p, that equal builds give no failure on the base and on the
 * build three, p³(1-p)³, or at least two that include the first, p(1-(1-p)²)(1-p)³.
 */
const CHANCE = { regression: 1 / 64, recurrence: 0.056 };

export interface SeedRepetition {
  readonly violations: readonly Violation[];
  /** Whether it did all its work, so that the absence of a violation counts. */
  readonly isComplete: boolean;
}

export type IsEnough = (seen: readonly Violation[]) => boolean;

export interface SeedWork {
  /**
   * Undefined if it was interrupted, or has no time left.
   *
   * @param isEnough whether these violations answer all that the repetition is for, so it can end
   */
  repeat(side: keyof Sides, isEnough: IsEnough): Promise<SeedRepetition | undefined>;
  labelled(violation: Violation, label: Label): void;
}

/** Resolves to the violations that were open when it was stopped, with their labels so far. */
export async function labelBySeed(
  violations: readonly Violation[],
  work: SeedWork,
): Promise<Map<Violation, Label>> {
  const none = (): { failed: number; of: number } => ({ failed: 0, of: 0 });
  const open = new Map(violations.map((one) => [one, { build: none(), base: none() }]));
  const hasAll: IsEnough = (seen) => [...open.keys()].every((one) => isAmong(seen, one));
  for (let round = 1; round <= SEED_REPETITIONS; round++) {
    for (const side of ['base', 'build'] as const) {
      const repetition = open.size > 0 ? await work.repeat(side, hasAll) : undefined;
      if (repetition === undefined)
        return new Map([...open].map(([violation, rates]) => [violation, labelOfSeed(rates)]));
      for (const [violation, rates] of open) {
        const hasRecurred = isAmong(repetition.violations, violation);
        if (hasRecurred) rates[side].failed++;
        if (hasRecurred || repetition.isComplete) rates[side].of++;
        // Damage fails the run unless the base shows it, so the base gets all its chances.
        const isHopeless = rates.build.failed === 0 && !harmsData(violation.harm);
        const isOver = side === 'build' && (isHopeless || round === SEED_REPETITIONS);
        if (rates.base.failed === 0 && !isOver) continue;
        open.delete(violation);
        work.labelled(violation, labelOfSeed(rates));
      }
    }
  }
  return new Map();
}

function isAmong(seen: readonly Violation[], violation: Violation): boolean {
  return seen.some((other) => isSame(violation, other));
}

/** Without the experiments of a search, one defect has several sets of suspects. */
function isSame(a: Violation, b: Violation): boolean {
  if (a.finding === undefined || b.finding === undefined) return entryOf(a) === entryOf(b);
  const [own, other] = [a.finding, b.finding];
  const { suspects = [] } = own;
  const sharesSuspect =
    suspects.length === 0 || suspects.some((one) => other.suspects?.includes(one));
  return own.kind === other.kind && own.symptom === other.symptom && sharesSuspect;
}

function labelOfSeed(rates: BuildRates): Label {
  const { build, base } = rates;
  const facts = {
    repeatedBy: 'seed',
    ...rates,
    reason: `its seed ${describeRates(rates)}`,
  } as const;
  if (base.failed > 0) return { name: 'inherited', fails: false, ...facts };
  if (build.failed < 2) return { name: 'unconfirmed', fails: false, ...facts };
  if (base.of < SEED_REPETITIONS) return { name: 'unconfirmed', fails: true, ...facts };
  return build.failed === SEED_REPETITIONS
    ? { name: 'regression', fails: true, ...facts, chance: CHANCE.regression }
    : { name: 'unconfirmed', fails: true, ...facts, chance: CHANCE.recurrence };
}
