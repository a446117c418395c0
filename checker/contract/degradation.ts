/**
 * A statement that degrades worse than on the base breaks no clause of the contract by itself. Its
 * scenario records what the base did, so that one server suffices to judge it, as in a bisection.
 */
import { formatSize } from '../../base/size.ts';
import type { ExecutionRecord } from './execution.ts';
import type { ContractFinding, ContractViolation } from './finding.ts';
import { type BaseOutcome, QUOTA_OUTCOMES, type QuotaOutcome } from './scenario.ts';

const DID: Readonly<Record<QuotaOutcome, string>> = {
  completed: 'completed in memory',
  spilled: 'spilled and completed',
  cancelled: 'was cancelled',
};

/** Undefined if anything but its quota has decided how it ended. */
export function quotaOutcomeOf({ ending, event }: ExecutionRecord): QuotaOutcome | undefined {
  return event === undefined ? QUOTA_OUTCOMES.find((one) => one === ending) : undefined;
}

/** A build that spills where its base cancels has improved, so that is no change. */
export function changeBetween(
  onBuild: QuotaOutcome | undefined,
  onBase: QuotaOutcome | undefined,
): 'worse' | 'escapes' | undefined {
  if (onBuild === undefined || onBase === undefined) return undefined;
  if (QUOTA_OUTCOMES.indexOf(onBuild) > QUOTA_OUTCOMES.indexOf(onBase)) return 'worse';
  return onBuild === 'completed' && onBase !== 'completed' ? 'escapes' : undefined;
}

export function degradation(record: ExecutionRecord): ContractViolation | undefined {
  const { onBase } = record.scenario ?? {};
  const outcome = quotaOutcomeOf(record);
  if (onBase === undefined || outcome === undefined || record.result === 'reference')
    return undefined;
  const change = changeBetween(outcome, onBase.outcome);
  if (change !== (onBase.escapes ? 'escapes' : 'worse')) return undefined;
  const ofBase = `${DID[onBase.outcome]} under ${formatSize(onBase.quotaBytes)}`;
  return {
    ...nameOf(onBase),
    suspects: onBase.operators,
    expected: `the same outcome as on the base, where it ${ofBase}`,
    observed: `the statement ${DID[outcome]}; on the base it ${ofBase}`,
  };
}

function nameOf({
  escapes,
  holdsMore,
  outcome,
}: BaseOutcome): Pick<ContractViolation, 'kind' | 'rule' | 'symptom'> {
  const excess = { kind: 'excess memory', rule: 'quota.enforced' } as const;
  if (escapes) return { ...excess, symptom: 'escapes the quota that stops the base' };
  if (holdsMore || outcome === 'completed')
    return { ...excess, symptom: 'needs a larger quota than the base' };
  const symptom = 'cancelled where the base spills';
  return { kind: 'wrong error', rule: 'quota.clean-cancel', symptom };
}

/** The script of a degradation may also show a violation of another kind, such as a panic. */
export function isDegradation({ parts, scenario }: ContractFinding): boolean {
  return scenario?.onBase !== undefined && parts.symptom === nameOf(scenario.onBase).symptom;
}
