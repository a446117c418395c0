import type { ReferenceExecution } from '../../../cases/memory/execute/scenario-runner.ts';
import type { ContractFinding, Rate } from '../../../checker/contract/finding.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import { type FindingRepeater, REPETITIONS, type Repeated } from './repeater.ts';
import { REDUCTIONS } from './smaller-scenarios.ts';

/** A candidate must fail this often, so that a lucky race does not replace a reliable script. */
const FAILURES = 3;

export interface ShrunkFinding extends Repeated {
  readonly candidates: number;
  /** Whether no further reduction fails. */
  readonly isComplete: boolean;
}

type Executor = Pick<FindingRepeater, 'repeat' | 'referenceOf' | 'execute'>;

/**
 * Reduces the statement, the settings and the rows of a finding, and measures its rate again.
 *
 * @param startBudget starts the clock of the candidates, and returns whether it has run out
 */
export async function shrinkFinding(
  repeater: Executor,
  original: ContractFinding,
  startBudget: () => () => boolean,
): Promise<ShrunkFinding> {
  const first = await repeater.repeat(original);
  const start =
    first.rate.failed > 0 && (await repeater.referenceOf(original.scenario as Scenario));
  if (typeof start !== 'object') return { ...first, candidates: 0, isComplete: false };
  const isOver = startBudget();
  // Enough for a candidate with half the original rate.
  const tries = Math.min(
    REPETITIONS,
    Math.ceil((2 * FAILURES * first.rate.of) / first.rate.failed),
  );
  const isDecided = ({ failed, of }: Rate): boolean =>
    failed >= FAILURES || failed + tries - of < FAILURES || isOver();
  const tried = new Set<string>();
  let best = { finding: first.finding, reference: start };

  const adopts = async (candidate: Scenario): Promise<boolean> => {
    if (isOver() || tried.has(JSON.stringify(candidate))) return false;
    tried.add(JSON.stringify(candidate));
    const plain = await repeater.referenceOf(candidate);
    if (typeof plain === 'string') return false;
    for (const reference of withQuotas(plain, best.reference)) {
      const { rate, finding } = await repeater.execute(original, reference, isDecided);
      if (rate.failed < FAILURES) continue;
      best = { finding, reference };
      return true;
    }
    return false;
  };

  for (const reduce of REDUCTIONS) {
    let candidates = reduce(best.reference.scenario);
    for (let next = candidates.shift(); next !== undefined; next = candidates.shift()) {
      if (await adopts(next)) candidates = reduce(best.reference.scenario);
    }
  }
  const outcome = { candidates: tried.size, isComplete: !isOver() };
  const last = best.reference === start ? first : await repeater.repeat(best.finding);
  return { ...(last.rate.failed > 0 ? last : first), ...outcome };
}

/** A smaller statement needs less memory, so its quota is first scaled with that need. */
function withQuotas(
  candidate: ReferenceExecution,
  current: ReferenceExecution,
): ReferenceExecution[] {
  const ratio = candidate.needBytes / current.needBytes;
  if (Math.abs(ratio - 1) < 0.1) return [candidate];
  const quotaBytes = Math.ceil(candidate.scenario.quotaBytes * ratio);
  return [{ ...candidate, scenario: { ...candidate.scenario, quotaBytes } }, candidate];
}
