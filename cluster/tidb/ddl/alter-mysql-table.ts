/** ALTER TABLE with MySQL's behaviour: TiDB's, plus CHECK constraints and FULLTEXT keys. */
import { ER } from '../../../base/error-codes.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import type { Wait } from '../../sim/index.ts';
import { compileChecks, passesChecks } from '../executor/write/check-constraints.ts';
import { inOwnTransaction } from '../own-transaction.ts';
import { indexNamed, type TableInfo } from '../schema/catalog.ts';
import { afterColumnChange, isSameName, withMysqlElements } from '../schema/mysql-elements.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type { AlterTable, TableChange } from '../sql/index.ts';
import { alterTable } from './alter-table.ts';
import { existing } from './table-context.ts';
import { eachRow } from './table-rows.ts';

/** Throws 3819 if a row violates a new constraint. */
export function* alterMysqlTable(session: StatementSession, statement: AlterTable): Wait<void> {
  const { schema } = session;
  const { mysql: added = [] } = statement;
  if (statement.changes.some(({ change }) => change === 'rename-table')) {
    if (added.length > 0) throw notSimulated('RENAME together with another change');
    return yield* alterTable(session, statement);
  }
  const before = existing(session, statement.table);
  let reduced = before;
  const changes: TableChange[] = [];
  for (const change of statement.changes) {
    const next = afterOwnChange(reduced, change);
    if (next === undefined) changes.push(asKeyChange(before, change));
    reduced = next ?? reduced;
  }
  schema.put(changes.reduce(followColumns, reduced));
  try {
    yield* alterTable(session, { ...statement, changes });
    const after = withMysqlElements(existing(session, statement.table), added);
    if (added.length > 0 || after.id !== before.id) yield* checkRows(session, after);
    schema.put(after);
  } catch (error) {
    schema.retired.delete(before.id);
    schema.put({ ...before, nextIndexId: existing(session, statement.table).nextIndexId });
    throw error;
  }
}

/** Undefined unless the change drops a CHECK constraint or renames a FULLTEXT key. */
function afterOwnChange(table: TableInfo, change: TableChange): TableInfo | undefined {
  const { checks = [], fulltextKeys: keys = [] } = table;
  const target = 'name' in change ? change.name : 'from' in change ? change.from : '';
  const [check, key] = [checks, keys].map((all) =>
    all.find(({ name }) => isSameName(name, target)),
  );
  if (change.change === 'drop-check')
    return check && { ...table, checks: checks.filter((each) => each !== check) };
  if (change.change !== 'rename-index') return undefined;
  return (
    key && {
      ...table,
      fulltextKeys: keys.map((each) => (each === key ? { ...each, name: change.to } : each)),
    }
  );
}

/** DROP CONSTRAINT also drops a foreign or a unique key. Throws 3940. */
function asKeyChange(table: TableInfo, change: TableChange): TableChange {
  if (change.change !== 'drop-check') return change;
  const { name } = change;
  if (table.foreignKeys.some((key) => isSameName(key.name, name)))
    return { change: 'drop-foreign-key', name };
  if (indexNamed(table, name)?.unique) return { change: 'drop-index', name };
  throw new SqlError(ER.CONSTRAINT_NOT_FOUND, `Constraint '${name}' does not exist.`);
}

function followColumns(table: TableInfo, change: TableChange): TableInfo {
  if (change.change === 'drop-column') return afterColumnChange(table, change.name);
  if (change.change === 'rename-column') return afterColumnChange(table, change.from, change.to);
  return change.change === 'modify-column'
    ? afterColumnChange(table, change.from, change.column.name)
    : table;
}

function* checkRows(session: StatementSession, table: TableInfo): Wait<void> {
  const checks = compileChecks(table, session);
  if (checks.length === 0) return;
  const ctx = session.newContext();
  yield* inOwnTransaction(session.node.parts.storage, (txn) =>
    eachRow(txn, table, (row) => passesChecks(ctx, checks, row)),
  );
}
