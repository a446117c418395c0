import { SqlError } from '../../shared/errors.ts';
import { columnNamed, type IndexInfo, type TableInfo, visibleColumns } from '../schema/catalog.ts';
import { withIndex } from '../schema/catalog-build.ts';
import { isIndexed } from '../schema/foreign-keys.ts';
import type { TableChange } from '../sql/index.ts';

/**
 * What a change of ALTER TABLE has to do with a name, in the order in which names are compared.
 * Others may share a `neighbour`, which a column is put behind, and what an index has `read`.
 */
const ROLES = ['added', 'dropped', 'neighbour', 'changed', 'read'] as const;
type Concerned = { readonly [Role in (typeof ROLES)[number]]?: readonly string[] };

/**
 * Throws 8200 where two changes have to do with the same column or index, 1090 where no column is
 * left, 1553 for an index that a new foreign key needs.
 */
export function checkTogether(table: TableInfo, changes: readonly TableChange[]): void {
  const columns = changes.map(columnsConcerned);
  const indexes = changes.map((change) => indexesConcerned(table, change));
  checkApart('column', columns);
  const count = (role: 'added' | 'dropped'): number =>
    columns.reduce((sum, concerned) => sum + (concerned[role]?.length ?? 0), 0);
  if (visibleColumns(table).length + count('added') <= count('dropped')) {
    throw new SqlError(
      1090,
      "You can't delete all columns with ALTER TABLE; use DROP TABLE instead",
    );
  }
  checkApart('index', indexes);
  const lost = new Set(indexes.flatMap(({ dropped = [] }) => dropped.map(lowerOf)));
  checkKeysKept(table, changes, lost);
}

function lowerOf(name: string): string {
  return name.toLowerCase();
}

function checkApart(kind: 'column' | 'index', all: readonly Concerned[]): void {
  const seen = new Set<string>();
  for (const role of ROLES) {
    for (const name of all.flatMap((concerned) => concerned[role] ?? []).map(lowerOf)) {
      if (seen.has(name)) throw new SqlError(8200, `Unsupported operate same ${kind} '${name}'`);
      if (role !== 'neighbour' && role !== 'read') seen.add(name);
    }
  }
}

function columnsConcerned(change: TableChange): Concerned {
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

function indexesConcerned(table: TableInfo, change: TableChange): Concerned {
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

/** An index that is dropped does not serve a foreign key that is added. */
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
    throw new SqlError(1553, `Cannot drop index '${index?.name}': ${reason}`);
  }
}
