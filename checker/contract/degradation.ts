/**
 * A statement that degrades worse than on the base breaks no clause of the contract by itself. Its
 * scenario records what the base did, so that one server suffices to judge it, as in a bisection.
 */
import { ER } from '../../base/error-codes.ts';
import { formatSize } from '../../base/size.ts';
import { codeOf } from '../errors/errors.ts';
import type { ExecutionRecord } from './execution.ts';
import type { ContractFinding, ContractViolation } from './finding.ts';
import {
  type BaseFigure,
  type BaseOutcome,
  QUOTA_OUTCOMES,
  type QuotaOutcome,
} from './scenario.ts';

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

/** For comparing figures, a statement that KILL has reached counts as cancelled. */
export function comparableOutcomeOf(record: ExecutionRecord): QuotaOutcome | undefined {
  return record.event === 'KILL' ? 'cancelled' : quotaOutcomeOf(record);
}

/** Undefined if the server has not reported it. */
export function figureOf(
  { memoryBytes, diskBytes, seconds, accounting }: ExecutionRecord,
  { name, operator }: Pick<BaseFigure, 'name' | 'operator'>,
): number | undefined {
  if (operator !== undefined) return accounting?.operatorBytes?.[operator];
  return { memory: memoryBytes, disk: diskBytes, seconds }[name];
}

export function degradation(record: ExecutionRecord): ContractViolation | undefined {
  const { onBase } = record.scenario ?? {};
  if (onBase === undefined || record.result === 'reference') return undefined;
  const { figure, errorCode } = onBase;
  let texts: Texts | undefined;
  if (errorCode !== undefined) texts = otherCode(record, errorCode);
  else texts = figure ? otherFigure(record, onBase, figure) : otherOutcome(record, onBase);
  return texts && { ...nameOf(onBase), suspects: onBase.operators, ...texts };
}

type Texts = Pick<ContractViolation, 'expected' | 'observed'>;

/**
 * Whether an error has a code only in its text. A client retries by the code, but releases have such
 * errors too, so only the comparison with a base reports them.
 */
export function hidesCode({ error = '' }: ExecutionRecord, code: number): boolean {
  return codeOf(error) === ER.UNKNOWN_ERROR && error.includes(`:${code}]`);
}

function otherCode(record: ExecutionRecord, code: number): Texts | undefined {
  if (!hidesCode(record, code)) return undefined;
  return {
    expected: `error ${code}, as on the base`,
    observed: `${subjectOf(record)} failed with error ${record.error}`,
  };
}

function otherOutcome(record: ExecutionRecord, onBase: BaseOutcome): Texts | undefined {
  const outcome = quotaOutcomeOf(record);
  const change = changeBetween(outcome, onBase.outcome);
  if (outcome === undefined || change !== (onBase.escapes ? 'escapes' : 'worse')) return undefined;
  const ofBase = `${DID[onBase.outcome]} under ${formatSize(onBase.quotaBytes)}`;
  return {
    expected: `the same outcome as on the base, where it ${ofBase}`,
    observed: `${subjectOf(record)} ${DID[outcome]}; on the base it ${ofBase}`,
  };
}

function otherFigure(
  record: ExecutionRecord,
  { outcome }: BaseOutcome,
  figure: BaseFigure,
): Texts | undefined {
  const { name, operator, value, limit } = figure;
  const own = figureOf(record, figure);
  if (own === undefined || comparableOutcomeOf(record) !== outcome) return undefined;
  if (limit > value ? own <= limit : own >= limit) return undefined;
  const format = (amount: number): string =>
    name === 'seconds' ? `${Math.round(1000 * amount)} ms` : formatSize(amount);
  const did = {
    memory: `tracked ${format(own)}${outcome === 'cancelled' ? ' before it stopped' : ''}`,
    disk: `tracked ${format(own)} on disk`,
    seconds: `stopped after ${format(own)}`,
  }[name];
  const ofBase = `${limit > value ? 'at most' : 'at least'} ${format(value)}`;
  return {
    expected: `about the same as on the base, where it was ${ofBase}`,
    observed: `${operator ?? subjectOf(record)} ${did}; on the base ${ofBase}`,
  };
}

function subjectOf({ scenario }: ExecutionRecord): string {
  const { executions = 1 } = scenario ?? {};
  return executions > 1 ? `execution ${executions} in one session` : 'the statement';
}

type Name = Pick<ContractViolation, 'kind' | 'rule' | 'symptom'>;

const EXCESS = { kind: 'excess memory', rule: 'quota.enforced' } as const;

function nameOf({ escapes, holdsMore, outcome, figure, errorCode }: BaseOutcome): Name {
  if (errorCode !== undefined) {
    const symptom = `${ER.UNKNOWN_ERROR} where the base returns ${errorCode}`;
    return { kind: 'wrong error', rule: 'quota.clean-cancel', symptom };
  }
  if (figure?.name === 'seconds')
    return { kind: 'hang', rule: 'quota.ends', symptom: 'stops later than on the base' };
  if (figure !== undefined) {
    const what = `${escapes ? 'less' : 'more'} ${figure.name === 'disk' ? 'disk usage' : 'memory'}`;
    const when = outcome === 'cancelled' ? ' before it stops' : '';
    return { ...EXCESS, symptom: `tracks ${what} than the base${when}` };
  }
  if (escapes) return { ...EXCESS, symptom: 'escapes the quota that stops the base' };
  if (holdsMore || outcome === 'completed')
    return { ...EXCESS, symptom: 'needs a larger quota than the base' };
  const symptom = 'cancelled where the base spills';
  return { kind: 'wrong error', rule: 'quota.clean-cancel', symptom };
}

/** The script of a degradation may also show a violation of another kind, such as a panic. */
export function isDegradation({ parts, scenario }: ContractFinding): boolean {
  return scenario?.onBase !== undefined && parts.symptom === nameOf(scenario.onBase).symptom;
}
