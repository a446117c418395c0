/** tipocket's `-prepare-sql`: the statements that it sends to a new cluster, as settings. */

import { formatFlags } from '../../base/format-command.ts';
import { assignmentsOf } from '../../base/sql-text/assignments.ts';
import { beginsWith } from '../../base/sql-text/kind.ts';
import { statementsOf } from '../../base/sql-text/statements.ts';
import { codeTokensOf, contentOf } from '../../base/sql-text/tokens.ts';
import { TIDB_SWITCHES } from '../../runner/settings/dimensions.ts';
import { readScalar, type Scalar, SWITCH } from '../../runner/settings/scalar.ts';
import { SETTING_LIST, SETTINGS, type SettingName } from '../../runner/settings/settings.ts';

/** A setting, and its value as a flag takes it. */
export type GivenSetting = readonly [name: SettingName, value: string];

export interface VariableAssignment {
  /** In lower case; empty for a statement that is no SET. */
  readonly variable: string;
  readonly value: string;
  readonly isGlobal: boolean;
}

const SETTING_OF: ReadonlyMap<string, SettingName> = new Map([
  ...SETTING_LIST.flatMap(([name, { variable }]) => (variable ? [[variable, name] as const] : [])),
  ['tidb_gc_life_time', 'gcLifeTimeUs'],
  ['tidb_txn_mode', 'txnMode'],
  ['transaction_isolation', 'isolation'],
  ['tx_isolation', 'isolation'],
]);

/** Leaves out the assignment of a session variable whose global one is assigned too. */
export function assignmentsIn(sql: string): VariableAssignment[] {
  const all = statementsOf(sql).flatMap((statement): VariableAssignment[] => {
    if (!beginsWith(statement.sql, 'set')) return [{ variable: '', value: '', isGlobal: false }];
    return assignmentsOf(codeTokensOf(statement.sql)).map(({ scope, name, value }) => ({
      variable: scope === 'global' || scope === 'session' ? name : '',
      value: value.map(contentOf).join(''),
      isGlobal: scope === 'global',
    }));
  });
  const globals = new Set(all.filter(({ isGlobal }) => isGlobal).map(({ variable }) => variable));
  return all.filter(({ isGlobal, variable }) => isGlobal || !globals.has(variable));
}

/** The setting with the same effect; undefined if there is none. */
export function settingOf({ variable, value }: VariableAssignment): GivenSetting | undefined {
  const state = SWITCH.parse(value);
  if (variable === 'tidb_enable_clustered_index')
    return state && ['primaryKey', state === 'on' ? 'clustered' : 'nonclustered'];
  const name = SETTING_OF.get(variable);
  if (name === undefined) return undefined;
  const scalar: Scalar<unknown> = SETTINGS[name].scalar;
  const parsed = readScalar(scalar, value);
  if (parsed === undefined) return undefined;
  return [name, typeof parsed === 'string' ? parsed : value];
}

/** Why an assignment is not followed, and what to type instead. */
export function adviceOn(assignment: VariableAssignment): string {
  const { variable, value, isGlobal } = assignment;
  const ownFile = `under set-up in the file of ${formatFlags({ target: { placeholder: 'processes:<file>' } })}`;
  if (variable === '') return `only SET GLOBAL is followed: put other statements ${ownFile}`;
  const [name, text] = settingOf(assignment) ?? [];
  if (name !== undefined && !isGlobal)
    return `${variable} is set only for one session: use ${formatFlags({ [SETTINGS[name].flag]: text })}`;
  const state = SWITCH.parse(value);
  if (state && TIDB_SWITCHES.some((known) => known === variable))
    return `${variable} needs real servers: use ${formatFlags({ target: 'local', 'tidb-switches': `${variable}=${state}` })}`;
  return `${variable} cannot be set to this value with a flag: set it ${ownFile}`;
}
