import { ER } from '../../../base/error-codes.ts';
import { SqlError } from '../../shared/errors.ts';
import { columnNamed, type IndexInfo, type TableInfo, visibleColumns } from '../schema/catalog.ts';
import { withIndex } from '../schema/catalog-build.ts';
import { isIndexed } from '../schema/foreign-keys.ts';
import type { TableChange } from '../sql/index.ts';

/**
 * The roles that a name can have in an ALTER TABLE change, in the order in which they are checked.
 * Several changes may share a `neighbour` (the column after AFTER) or a column that an index
 * `read`s.
 */
const ROLES = ['added', 'dropped', 'neighbour', 'changed', 'read'] as const;
type Affected = { readonly [Role in (typeof ROLES)[number]]?: readonly string[] };

/**
 * Throws 8200 if two changes affect the same column or index, 1090 if no column would remain, and
 * 1553 for dropping an index that a new foreign key needs.
 */
export function checkTogether(table: TableInfo, changes: readonly TableChange[]): void {
  const columns = changes.map(affectedColumns);
  const indexes = changes.map((change) => affectedIndexes(table, change));
  checkDisjoint('column', columns);
  const count = (role: 'added' | 'dropped'): number =>
    columns.reduce((sum, affected) => sum + (affected[role]?.length ?? 0), 0);
  if (visibleColumns(table).length + count('added') <= count('dropped')) {
    throw new SqlError(
      ER.CANT_REMOVE_ALL_FIELDS,
      "You can't delete all columns with ALTER TABLE; use DROP TABLE instead",
    );
  }
  checkDisjoint('index', indexes);
  const lost = new Set(indexes.flatMap(({ dropped = [] }) => dropped.map(lowerOf)));
  checkKeysKept(table, changes, lost);
}

function lowerOf(name: string): string {
  return name.toLowerCase();
}

function checkDisjoint(kind: 'column' | 'index', all: readonly Affected[]): void {
  const seen = new Set<string>();
  for (const role of ROLES) {
    for (const name of all.flatMap((affected) => affected[role] ?? []).map(lowerOf)) {
      if (seen.has(name))
        throw new SqlError(
          ER.UNSUPPORTED_DDL_OPERATION,
          `Unsupported operate same ${kind} '${name}'`,
        );
      if (role !== 'neighbour' && role !== 'read') seen.add(name);
    }
  }
}

function affectedColumns(change: TableChange): Affected {
  switch (change.change) {
    case 'add-column':
    case 'modify-column': {
      const { column, position } = change;
      const neighbour = position.place === 'after' ? [position.column] : [];
      if (change.change === 'add-column') return { added: [column.name], neighbour };
      const { from } = change;
      if (lowerOf(from) === lowerOf(column.name)) return { changed: [from], neighbour };
      return { added: [column.name], dropped: [from], neighbour };
    }
    case 'rename-column':
      return { added: [change.to], dropped: [change.from] };
    case 'drop-column':
      return { dropped: [change.name] };
    case 'set-default':
      return { changed: [change.name] };
    case 'add-index':
      return { read: change.index.parts.map(({ column }) => column) };
    default:
      return {};
  }
}

function affectedIndexes(table: TableInfo, change: TableChange): Affected {
  switch (change.change) {
    case 'add-index':
      return { added: [(withIndex(table, change.index).indexes.at(-1) as IndexInfo).name] };
    case 'drop-index':
      return { dropped: [change.name] };
    case 'drop-primary-key':
      return { dropped: ['primary'] };
    case 'rename-index':
      return { added: [change.from], dropped: [change.to] };
    default:
      return {};
  }
}

/** A new foreign key cannot rely on an index that the same statement drops. */
function checkKeysKept(
  table: TableInfo,
  changes: readonly TableChange[],
  lost: ReadonlySet<string>,
): void {
  const kept = { ...table, indexes: table.indexes.filter(({ name }) => !lost.has(lowerOf(name))) };
  for (const change of changes) {
    if (change.change !== 'add-foreign-key') continue;
    const columns = change.key.columns.map((name) => columnNamed(table, name)?.offset ?? -1);
    if (!isIndexed(table, columns) || isIndexed(kept, columns)) continue;
    const index = table.indexes.find(
      ({ name, columns: [first] }) => lost.has(lowerOf(name)) && first === columns[0],
    );
    const reason = 'needed in a foreign key constraint';
    throw new SqlError(ER.DROP_INDEX_FK, `Cannot drop index '${index?.name}': ${reason}`);
  }
}
