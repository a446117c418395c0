/** The ways in which clients, tables and servers vary, and where each is possible. */

import { firstReleaseWith, hasFeature, type ReleaseFeature } from '../../base/releases.ts';
import { UsageError } from '../../base/usage-error.ts';
import { CASES, kindNamed } from '../../cases/index.ts';
import { TXN_STYLES, type TxnStyle } from '../../cases/shared/styles/index.ts';
import type { PlannedFault } from '../../nemesis/faults/fault.ts';
import type { FaultPlan } from '../../nemesis/plan/plan.ts';
import { needsSchemaClient, SCHEMA_NEMESIS } from '../../nemesis/schema-changes.ts';
import { type Scalar, SWITCH } from './scalar.ts';

/** TiDB's switches for transactions and DDL that change no result.  */
export const TIDB_SWITCHES = [
  'tidb_constraint_check_in_place',
  'tidb_enable_mutation_checker',
  'tidb_rc_read_check_ts',
  'tidb_rc_write_check_ts',
  'tidb_pessimistic_txn_fair_locking',
  'tidb_enable_prepared_plan_cache',
  'tidb_enable_non_prepared_plan_cache',
  'tidb_enable_metadata_lock',
  'tidb_ddl_enable_fast_reorg',
  'tidb_enable_dist_task',
] as const satisfies readonly ReleaseFeature[];

export type TidbSwitch = (typeof TIDB_SWITCHES)[number];

export const SWITCH_SETTING: Scalar<string> = {
  expected: `name=on or name=off, with one of ${TIDB_SWITCHES.join(', ')}`,
  parse(text) {
    const [, name, state = ''] = /^(\w+)\s*=\s*(\w+)$/.exec(text.toLowerCase()) ?? [];
    const value = SWITCH.parse(state);
    return value && TIDB_SWITCHES.some((known) => known === name) ? `${name}=${value}` : undefined;
  },
};

export function parseSwitches(
  switches: readonly string[] = [],
): [name: TidbSwitch, value: string][] {
  return switches.map((each) => each.split('=') as [TidbSwitch, string]);
}

/** Whether a case has one table for all its clients, which styles and schema changes can vary. */
export function hasDimensions(caseName: string): boolean {
  return kindNamed(caseName)?.takes.includes('txnStyles') === true;
}

/** Why a TiDB lacks a style, with the remedy; undefined if it has it. */
export function styleProblem(style: TxnStyle, version: string | undefined): string | undefined {
  if (style === 'savepoint' && !hasFeature(version, 'savepoints'))
    return `savepoint needs TiDB ${firstReleaseWith('savepoints')} or later: leave it out`;
  return undefined;
}

function simulatedStyleProblem(style: TxnStyle, profile: string | undefined): string | undefined {
  if (style !== 'stale-read') return styleProblem(style, profile);
  return 'stale-read needs real servers: add --target, or for the ledger use --verify-from=stale';
}

export function rejectMissingStyles(
  styles: readonly TxnStyle[] = [],
  version?: string,
  problemOf = styleProblem,
): void {
  const problem = styles.map((style) => problemOf(style, version)).find(Boolean);
  if (problem !== undefined) throw new UsageError(`--txn-styles: ${problem}`);
}

/** `all` means those that the simulated version has. Of a selection, a missing one is refused. */
export function simulatedStyles(styles: readonly TxnStyle[], profile: string): readonly TxnStyle[] {
  if (TXN_STYLES.every((style) => styles.includes(style)))
    return styles.filter((style) => !simulatedStyleProblem(style, profile));
  rejectMissingStyles(styles, profile, simulatedStyleProblem);
  return styles;
}

interface PlannedRun {
  readonly case: string;
  readonly nemeses: readonly string[];
  readonly plan?: FaultPlan;
}

function schemaFaultsOf({ faults, repeated = [] }: FaultPlan): PlannedFault[] {
  return [...faults, ...repeated].filter(needsSchemaClient);
}

/** Whether a run needs the client that changes the schema. May throw a `UsageError`. */
export function changesSchema({ case: name, nemeses, plan }: PlannedRun): boolean {
  const planned = plan && schemaFaultsOf(plan);
  if (planned ? planned.length === 0 : !nemeses.includes(SCHEMA_NEMESIS.name)) return false;
  if (hasDimensions(name)) return true;
  throw new UsageError(
    `schema changes would alter the meaning of this case: leave them out, or run one of ${Object.keys(CASES).filter(hasDimensions).join(', ')}`,
  );
}
