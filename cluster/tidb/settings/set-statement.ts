import { ER } from '../../../base/error-codes.ts';
import { charsetOf, collationOf, defaultCollation } from '../../shared/charsets.ts';
import { type Datum, MAX_SIGNED } from '../../shared/datum.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import type { Wait } from '../../sim/index.ts';
import { formatDecimal } from '../decimal.ts';
import type { Value } from '../executor/expression/value.ts';
import { BIGINT, DOUBLE, decimalType, TEXT, UNSIGNED_BIGINT } from '../schema/catalog-type.ts';
import { wrongCharset } from '../schema/resolve-collation.ts';
import type { BoundStatement, StatementSession } from '../session/statement-session.ts';
import type {
  Expression,
  SetNames,
  SetTransaction,
  SetVariables,
  VariableScope,
  VariableSetting,
} from '../sql/index.ts';
import { whyRemoved } from './global-variables.ts';

type SystemSetting = Extract<VariableSetting, { readonly target: 'system' }>;

/** Executes any form of SET. Throws if a value is invalid or not simulated. */
export function* applySettings(
  session: StatementSession,
  statement: SetVariables | SetNames | SetTransaction,
  bound: BoundStatement,
): Wait<void> {
  if (statement.kind === 'set-names') setNames(session, statement);
  else if (statement.kind === 'set-transaction') setTransaction(session, statement);
  else {
    for (const setting of statement.settings) {
      if (setting.target === 'system') yield* setSystem(session, setting, bound);
      else setUser(session, setting.name, yield* settingValue(session, setting.value, bound));
    }
  }
}

function* setSystem(
  session: StatementSession,
  { name, scope, value }: SystemSetting,
  bound: BoundStatement,
): Wait<void> {
  if (name === 'password') throw notSimulated('accounts');
  const { shared, profile } = session.node.parts;
  const { globals } = shared;
  if (!globals.variables.has(name) && whyRemoved(name, profile.name) !== undefined) return;
  const committed = session.autocommits;
  if (value.kind !== 'default') {
    const text = textOf(yield* settingValue(session, value, bound));
    assignVariable(session, name, text, scope);
  } else if (scope === 'global') assignVariable(session, name, globals.find(name).value, scope);
  else assignVariable(session, name, session.variables.defaultValue(name), scope);
  if (session.autocommits && !committed) yield* session.txn.commit();
}

/**
 * SET NAMES sets the client, result and connection character sets; SET CHARACTER SET gives the
 * connection the database's instead. Throws 1115, 1253, 1273.
 */
function setNames(
  session: StatementSession,
  { names, charset = 'utf8mb4', collation }: SetNames,
): void {
  const { name } = charsetOf(charset);
  const { globals } = session.node.parts.shared;
  const found = collation === undefined ? undefined : collationOf(collation, globals.tidbVersion);
  const chosen = found?.name ?? defaultCollation(globals.database, name);
  if (found !== undefined && found.charset !== name) throw wrongCharset(chosen, name);
  const connectionCharset = names ? name : globals.get('character_set_database');
  const connectionCollation = names ? chosen : globals.get('collation_database');
  assignVariable(session, 'character_set_client', name);
  assignVariable(session, 'character_set_results', name);
  assignVariable(session, 'character_set_connection', connectionCharset);
  assignVariable(session, 'collation_connection', connectionCollation);
}

/** SET TRANSACTION; without a scope it applies only to the next transaction. */
function setTransaction(session: StatementSession, setting: SetTransaction): void {
  const { scope, isolation, readOnly } = setting;
  if (readOnly !== undefined) {
    assignVariable(session, 'transaction_read_only', readOnly ? 'ON' : 'OFF', scope);
  }
  if (isolation === undefined) return;
  if (scope === undefined && session.inTransaction) {
    const message =
      "Transaction characteristics can't be changed while a transaction is in progress";
    throw new SqlError(ER.CANT_CHANGE_TX_CHARACTERISTICS, message);
  }
  const name = scope === undefined ? 'tx_isolation_one_shot' : 'transaction_isolation';
  assignVariable(session, name, isolation, scope);
}

/** A bare word such as `ON` or `utf8mb4` is a value here, not a column. */
function* settingValue(
  session: StatementSession,
  expression: Expression,
  bound: BoundStatement,
): Wait<Datum> {
  if (expression.kind === 'column') return expression.name;
  // Most values are plain literals, which need no query.
  if (expression.kind === 'literal' && expression.ordinal === undefined) {
    const { type, value } = expression;
    if (type === 'int' || type === 'string') return value as Datum;
  }
  return yield* session.evaluate(expression, bound);
}

function textOf(value: Datum): string {
  if (value === null) return '';
  if (typeof value !== 'object') return String(value);
  return value.kind === 'real' ? String(value.value) : formatDecimal(value);
}

function setUser(session: StatementSession, name: string, value: Datum): void {
  if (value === null || typeof value === 'string') {
    const { collation } = session.settings;
    session.setUserVariable(name, value, { ...TEXT, collation });
  } else if (typeof value !== 'object') {
    session.setUserVariable(name, value as Value, value > MAX_SIGNED ? UNSIGNED_BIGINT : BIGINT);
  } else if (value.kind === 'real') session.setUserVariable(name, value.value, DOUBLE);
  else session.setUserVariable(name, value, decimalType(40, value.scale));
}

function assignVariable(
  session: StatementSession,
  name: string,
  value: string,
  scope?: VariableScope,
): void {
  const { globals } = session.node.parts.shared;
  const warning = (scope === 'global' ? globals : session.variables).set(name, value);
  if (warning !== undefined) session.warnings.push(warning);
  if (name === 'wait_timeout' && scope !== 'global') session.watchIdle();
}
