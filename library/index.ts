/**
 * Wavetank as a library: `import { defineCase, run, simulate } from 'wavetank'`.
 *
 * `defineCase` describes a workload, and `defineNemesis` describes faults. `simulate` runs a
 * workload in memory and returns the verdict with the history, which suits a unit test. `run` does
 * the same and saves a folder with a report, as `wavetank run` does.
 *
 * Only the exports of this file are public.
 */
import { type CaseDefinition, problemOfCase } from '../cases/shared/case-definition.ts';
import { type Nemesis, type NemesisDefinition, problemOfNemesis } from '../nemesis/nemesis.ts';

export { UsageError } from '../base/usage-error.ts';
export type {
  Application,
  CaseDefinition,
  CaseRandom,
  NamedSession,
  Operation,
} from '../cases/shared/case-definition.ts';
export { integerOf, UnexpectedAnswer } from '../cases/shared/responses.ts';
export type { Op } from '../checker/history.ts';
export type { Breach, Rule } from '../checker/user-defined/rule.ts';
export type { Datum, Decimal, Parameter, Real } from '../cluster/shared/datum.ts';
export { ConnectionLost, SqlError } from '../cluster/shared/errors.ts';
export type { QueryResult, Session } from '../cluster/shared/session.ts';
export type {
  FaultOfRound,
  Nemesis,
  NemesisDefinition,
  Occasion,
  RandomSource,
  Round,
} from '../nemesis/nemesis.ts';
export { keptScenarios } from './kept-scenarios.ts';
export { type Checked, type Kept, type RunRequest, run, type Simulated, simulate } from './run.ts';
export type { RunFlags } from './run-flags.ts';

/** Validates a case definition. Throws a `TypeError` that names the missing or invalid member. */
export function defineCase(definition: CaseDefinition): CaseDefinition {
  const problem = problemOfCase(definition);
  if (problem !== undefined) throw new TypeError(`defineCase: ${problem}`);
  return definition;
}

/**
 * Validates a nemesis definition. Throws a `TypeError` that names the missing or invalid member.
 */
export function defineNemesis(definition: NemesisDefinition): Nemesis {
  const problem = problemOfNemesis(definition);
  if (problem !== undefined) throw new TypeError(`defineNemesis: ${problem}`);
  return { ...definition, origin: 'wavetank' };
}
