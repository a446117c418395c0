/** The effect of a write on the reference model, in strict SQL mode. */
import { type Cursor, startOf, withRow } from './expression.ts';
import { evaluate, filtered, joined } from './select.ts';
import {
  contentsOf,
  ERROR,
  type ModelColumn,
  type ModelDatabase,
  stored,
  type Table,
  Undecidable,
} from './tables.ts';
import { compare, type Kind, type ModelRow, type ModelValue, rowKey } from './values.ts';
import {
  INSERTED_SLOT,
  type ModelAssignment,
  type ModelInsert,
  TARGET_SLOT,
  type UpdateOrDelete,
  type Write,
} from './write.ts';

export interface Effect {
  /** Unchanged if the statement fails. */
  readonly database: ModelDatabase;
  /** The error with which the statement must fail. Of several, a server may report any. */
  readonly error?: number;
  /** The counts of affected rows; absent if servers count differently. */
  readonly affected?: Affected | undefined;
}

interface Affected {
  readonly changed: number;
  /** Of an UPDATE: the rows that match, which a client may ask for instead. */
  readonly found?: number;
  /** The same, if an unchanged row counts once for each of its partners in a join. */
  readonly foundInJoin?: number;
}

class Rejected extends Error {
  constructor(readonly code: number) {
    super(`error ${code}`);
  }
}

/** Throws `Undecidable` if the effect depends on the order in which a server visits rows. */
export function applyWrite(write: Write, database: ModelDatabase): Effect {
  const { name } = write.table;
  const changed = (table: Table, rows: Iterable<ModelRow>): ModelDatabase =>
    new Map(database).set(name, { table, rows: [...rows] });
  if (write.kind === 'create') return { database: changed(write.table, []) };
  const { table, rows } = contentsOf(database, name);
  if (write.kind === 'analyze') return { database };
  try {
    if (write.kind === 'add-index') {
      const indexed = { ...table, indexes: [...table.indexes, write.index] };
      return { database: changed(indexed, new KeyedRows(indexed, rows).rows) };
    }
    const keyed = new KeyedRows(table, rows);
    const start = startOf(database);
    const affected =
      write.kind === 'insert' ? insert(write, keyed, start) : modify(write, keyed, start);
    return { database: changed(table, keyed.rows), affected };
  } catch (error) {
    if (error instanceof Rejected) return { database, error: error.code };
    throw error;
  }
}

/** The rows of a table, under its unique keys. */
class KeyedRows {
  readonly rows = new Set<ModelRow>();
  private readonly byKey = new Map<string, ModelRow>();

  constructor(
    readonly table: Table,
    rows: readonly ModelRow[],
  ) {
    for (const row of rows) this.add(row);
  }

  /** The rows that share a unique key with this one. */
  conflicts(row: ModelRow): ModelRow[] {
    return [...new Set(this.keysOf(row).map((key) => this.byKey.get(key)))].filter(
      (other) => other !== undefined,
    );
  }

  add(row: ModelRow): void {
    for (const key of this.keysOf(row)) {
      if (this.byKey.has(key)) throw new Rejected(ERROR.duplicate);
      this.byKey.set(key, row);
    }
    this.rows.add(row);
  }

  remove(row: ModelRow): void {
    for (const key of this.keysOf(row)) this.byKey.delete(key);
    this.rows.delete(row);
  }

  /** A key with a NULL conflicts with no other. */
  private keysOf(row: ModelRow): string[] {
    return this.table.indexes.flatMap(({ name, kind, columns }) => {
      if (kind === 'KEY') return [];
      const values = columns.map((at) => row[at] ?? null);
      const kinds = columns.map((at) => this.table.columns[at]?.type.kind as Kind);
      return values.includes(null) ? [] : `${name}\n${rowKey(kinds, values)}`;
    });
  }
}

function store(column: ModelColumn, given: ModelValue, ignore: boolean): ModelValue {
  const { value, error } = stored(column, given);
  if (error !== undefined && !ignore) throw new Rejected(error);
  if (value === undefined) throw new Undecidable('IGNORE stores a zero date or an empty ENUM');
  return value;
}

function assigned(
  table: Table,
  cursor: Cursor,
  set: readonly ModelAssignment[],
  ignore = false,
): ModelRow {
  const row = [...(cursor.rows[TARGET_SLOT] as ModelRow)];
  for (const { at, value } of set) {
    row[at] = store(table.columns[at] as ModelColumn, value.value(cursor), ignore);
  }
  return row;
}

function insert(write: ModelInsert, keyed: KeyedRows, start: Cursor): Affected | undefined {
  const { verb, columns, query, onDuplicate } = write;
  const { table } = keyed;
  const rows = (query ? evaluate(query, start) : write.rows).map((given) =>
    table.columns.map((column, at) => {
      const value = columns.includes(at) ? given[columns.indexOf(at)] : column.defaultValue;
      return store(column, value ?? null, verb === 'INSERT IGNORE');
    }),
  );
  let added = 0;
  for (const row of rows) {
    const conflicts = keyed.conflicts(row);
    const [existing] = conflicts;
    if (existing !== undefined && verb === 'INSERT IGNORE') continue;
    if (existing !== undefined && onDuplicate !== undefined) {
      if (conflicts.length > 1) throw new Undecidable('several rows could be updated');
      const cursor = withRow(withRow(start, TARGET_SLOT, existing), INSERTED_SLOT, row);
      keyed.remove(existing);
      keyed.add(assigned(table, cursor, onDuplicate));
      continue;
    }
    if (verb === 'REPLACE') for (const other of conflicts) keyed.remove(other);
    keyed.add(row);
    added++;
  }
  return verb === 'REPLACE' || onDuplicate ? undefined : { changed: added };
}

function modify(write: UpdateOrDelete, keyed: KeyedRows, start: Cursor): Affected | undefined {
  const { assignments, ignore = false, limit } = write;
  const matches = filtered(joined(write.from, start), write.where);
  let targets = [...new Set(matches.map(({ rows }) => rows[TARGET_SLOT] as ModelRow))];
  if (limit !== undefined) {
    targets.sort(([a = null], [b = null]) => compare('int', a, b) * (limit.descending ? -1 : 1));
    targets = targets.slice(0, limit.count);
  }
  if (assignments === undefined) {
    for (const row of targets) keyed.remove(row);
    return { changed: targets.length };
  }
  const updates = targets.map((before) => {
    const after = assigned(keyed.table, withRow(start, TARGET_SLOT, before), assignments, ignore);
    return { before, after, collides: keyed.conflicts(after).some((other) => other !== before) };
  });
  if (ignore && updates.length > 1) throw new Undecidable('the skipped rows depend on the order');
  const collides = updates.some((update) => update.collides);
  if (ignore && collides) return undefined;
  for (const { before } of updates) keyed.remove(before);
  for (const { after } of updates) keyed.add(after);
  if (collides) throw new Undecidable('a key is free only if another row is updated first');
  const changed = updates.filter(({ before, after }) => after.some((v, at) => v !== before[at]));
  const unchanged = new Set(targets);
  for (const { before } of changed) unchanged.delete(before);
  const visits = matches.filter(({ rows }) => unchanged.has(rows[TARGET_SLOT] as ModelRow));
  return {
    changed: changed.length,
    found: targets.length,
    foundInJoin: changed.length + visits.length,
  };
}
