/**
 * What an operator needs, besides memory pressure, to return a wrong result. Such a defect has no
 * stack, so only its trigger tells it from another one in the same operator.
 */
import type { ExecutionRecord } from './execution.ts';
import type { ContractFinding } from './finding.ts';
import type { SecondEvent } from './scenario.ts';
import { signatureOf } from './signature.ts';

/**
 * Families of aggregate functions that share the code for their state. COUNT, SUM, AVG, MIN and MAX
 * are in nearly every aggregation, so they tell no defects apart.
 */
export const FUNCTION_TRIGGERS: Readonly<Record<string, RegExp>> = {
  variance: /^(?:VAR_POP|VAR_SAMP|VARIANCE|STD|STDDEV|STDDEV_POP|STDDEV_SAMP)$/i,
  APPROX: /^APPROX_(?:COUNT_DISTINCT|PERCENTILE)$/i,
  GROUP_CONCAT: /^GROUP_CONCAT$/i,
  JSON: /^JSON_(?:ARRAY|OBJECT)AGG$/i,
  BIT: /^BIT_(?:AND|OR|XOR)$/i,
};

const FULL_STORAGE = 'full storage';

const AGGREGATING: readonly string[] = ['HashAgg', 'StreamAgg', 'Window'];

export function evaluatesFunctions(operator: string): boolean {
  return AGGREGATING.includes(operator);
}

/** A time limit is a KILL that the server sends itself. A forced spill is only a spill. */
const EVENT_TRIGGERS: Readonly<Partial<Record<SecondEvent, string>>> = {
  KILL: 'KILL',
  'time limit': 'KILL',
  'slow reader': 'slow reader',
  'server limit': 'server limit',
};

/** The trigger that an event is, if any. */
export function triggerOf(event: SecondEvent | undefined): string | undefined {
  return event && EVENT_TRIGGERS[event];
}

/** The triggers that were present in an execution, except those that an experiment ruled out. */
export function triggersOf(record: ExecutionRecord, suspects: readonly string[]): string[] {
  const { sql, event, scenario, attribution } = record;
  const isAggregating = suspects.some(evaluatesFunctions);
  const calls = isAggregating ? (sql.match(/\w+(?=\s*\()/g) ?? []) : [];
  const functions = Object.entries(FUNCTION_TRIGGERS)
    .filter(([, family]) => calls.some((name) => family.test(name)))
    .map(([trigger]) => trigger);
  // A wrong result hides the error of the storage, so only the setting is known.
  const storage = scenario?.server?.tmpStorageQuotaBytes === undefined ? [] : [FULL_STORAGE];
  const present = [...functions, ...storage, triggerOf(event) ?? []].flat();
  return present.filter((trigger) => !attribution?.ruledOut?.includes(trigger));
}

/**
 * The signature of what a finding's script shows. A search cannot rule out a full storage, because
 * that takes a restart, but a reduction can.
 */
export function signatureOfScript({ signature, parts, scenario }: ContractFinding): string {
  if (scenario === undefined || scenario.server?.tmpStorageQuotaBytes !== undefined)
    return signature;
  const { triggers = [] } = parts;
  return signatureOf({ ...parts, triggers: triggers.filter((one) => one !== FULL_STORAGE) });
}
