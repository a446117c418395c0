import { ER } from '../../../base/error-codes.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import type { Wait } from '../../sim/index.ts';
import { type IndexInfo, primaryKey, type TableInfo } from '../schema/catalog.ts';
import { withIndex, withKeySpaces } from '../schema/catalog-build.ts';
import type { StatementSession } from '../session/statement-session.ts';
import type { IndexDefinition, TableChange } from '../sql/index.ts';
import { checkIndexDropped } from './foreign-key-checks.ts';
import { withoutIndex } from './indexes.ts';
import { rewriteTable } from './rewrite-table.ts';

/** Separates `DROP PRIMARY KEY, ADD PRIMARY KEY (…)` from the other changes of a statement. */
export function splitNewPrimaryKey(changes: readonly TableChange[]): {
  readonly newKey?: IndexDefinition;
  readonly others: readonly TableChange[];
} {
  const drop = changes.find(({ change }) => change === 'drop-primary-key');
  const add = changes.find((each) => each.change === 'add-index' && each.index.type === 'primary');
  if (drop === undefined || add?.change !== 'add-index') return { others: changes };
  return { newKey: add.index, others: changes.filter((each) => each !== drop && each !== add) };
}

/** Replaces the primary key by rewriting all rows, as MySQL does. Throws 1062, 1091, 1138, 1553. */
export function* replacePrimaryKey(
  session: StatementSession,
  table: TableInfo,
  definition: IndexDefinition,
): Wait<void> {
  const id = yield* session.node.parts.storage.allocateIds(1);
  const altered = withKeySpaces({ ...withPrimaryKey(session, table, definition), id });
  checkIndexDropped(session, altered, 'PRIMARY');
  const key = primaryKey(altered);
  yield* rewriteTable(session, table, altered, () => (row) => {
    if (key.every((offset) => row[offset] !== null)) return row;
    throw new SqlError(ER.INVALID_USE_OF_NULL, 'Invalid use of NULL value');
  });
}

/** The new key is clustered if the old one was. */
function withPrimaryKey(
  session: StatementSession,
  table: TableInfo,
  definition: IndexDefinition,
): TableInfo {
  if (!table.clustered) return withIndex(withoutIndex(session, table, 'PRIMARY'), definition);
  const { columns, indexes } = withIndex({ ...table, clustered: false }, definition);
  if (columns.some(({ autoRandom }) => autoRandom)) {
    throw notSimulated('replacing a primary key with AUTO_RANDOM');
  }
  return { ...table, columns, handle: (indexes.at(-1) as IndexInfo).columns };
}
