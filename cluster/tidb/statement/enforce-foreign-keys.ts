import { cached } from '../../../base/cached.ts';
import { ER } from '../../../base/error-codes.ts';
import type { Parameter } from '../../shared/datum.ts';
import type { SqlError } from '../../shared/errors.ts';
import { quoted } from '../../shared/quoted.ts';
import type { Wait } from '../../sim/index.ts';
import type { StatementContext } from '../executor/context.ts';
import { toHex } from '../executor/expression/bytes.ts';
import { toSessionZone } from '../executor/expression/dates/zoned.ts';
import { fromStored, toDatum } from '../executor/expression/value.ts';
import { type LinkedRow, undoChange } from '../executor/write/write-row.ts';
import { type ColumnInfo, columnNamed, columnsAt } from '../schema/catalog.ts';
import type { Row } from '../schema/catalog-keys.ts';
import { foreignKeyViolation, type Reference } from '../schema/foreign-keys.ts';

/** Runs a nested statement for the one being checked; returns its row count. */
export type RunNested = (sql: string, params: readonly Parameter[]) => Wait<number>;

/** Values of the columns of a foreign key, ready to be parameters. */
type KeyValues = readonly Parameter[];

/** Maximum keys per check or cascade statement. Source: `maxHandleFKValueInOneCascade`. */
const MAX_KEYS = 1024;

/** A condition for a row change: its new parent exists, or no child references its old key. */
interface Condition {
  readonly code: typeof ER.ROW_IS_REFERENCED_2 | typeof ER.NO_REFERENCED_ROW_2;
  readonly reference: Reference;
  readonly values: KeyValues;
  /** Equal for conditions with the same code and foreign key. */
  readonly kind: string;
  /** Equal for identical conditions. */
  readonly text: string;
}

type Test = (conditions: readonly Condition[]) => Wait<boolean>;

/**
 * Enforces the foreign keys of all rows that a statement has changed: checks each change, then
 * cascades to the rows that reference it. Source: TiDB `executor/foreign_key.go`.
 */
export function* enforceForeignKeys(ctx: StatementContext, run: RunNested): Wait<void> {
  const checks = ctx.linkedRows.map((row) => ({ row, conditions: conditionsOf(ctx, row) }));
  const all = checks.flatMap(({ conditions }) => conditions);
  const lock = ctx.session.mysql === undefined ? 'FOR UPDATE' : 'FOR SHARE';
  const areAllMet: Test = (conditions) => areMet(conditions, run, lock);
  const met = yield* checkInBatches(all, areAllMet);
  const kept: LinkedRow[] = [];
  for (const { row, conditions } of checks) {
    const open = conditions.filter(({ text }) => !met.has(text));
    const broken = yield* firstBroken(open, areAllMet);
    if (broken === undefined) {
      kept.push(row);
      continue;
    }
    if (!ctx.ignores) throw broken;
    ctx.warn(broken.code, broken.message);
    undoChange(ctx, row);
    yield* ctx.memory.onBuffered(ctx.txn.buffer.bytes);
  }
  yield* cascade(ctx, kept, run);
}

function conditionsOf(ctx: StatementContext, row: LinkedRow): Condition[] {
  const { links, before, after } = row;
  const conditions: Condition[] = [];
  const addCondition = (
    code: typeof ER.ROW_IS_REFERENCED_2 | typeof ER.NO_REFERENCED_ROW_2,
    reference: Reference,
    values: KeyValues,
  ): void => {
    const { child, key } = reference;
    const kind = `${code} ${named(child)} ${key.name}`;
    const text = `${kind} ${values.map(textOf).join('\0')}`;
    conditions.push({ code, reference, values, kind, text });
  };
  for (const reference of links.from) {
    const columns = columnsAt(reference.child, reference.key.columns);
    if (after === undefined || isSame(before, after, columns)) continue;
    const values = valuesAt(ctx, after, columns);
    if (!values.includes(null)) addCondition(ER.NO_REFERENCED_ROW_2, reference, values);
  }
  for (const reference of links.to) {
    const lost = removedKey(ctx, row, reference);
    if (lost !== undefined && !cascades(actionOf(row, reference)))
      addCondition(ER.ROW_IS_REFERENCED_2, reference, lost);
  }
  return conditions;
}

/** Checks conditions in batches; returns the `text` of those in batches that pass. */
function* checkInBatches(conditions: readonly Condition[], test: Test): Wait<Set<string>> {
  const groups = new Map<string, Map<string, Condition>>();
  for (const each of conditions) cached(groups, each.kind, () => new Map()).set(each.text, each);
  const met = new Set<string>();
  for (const group of groups.values()) {
    for (const batch of batchesOf([...group.values()])) {
      if (yield* test(batch)) for (const { text } of batch) met.add(text);
    }
  }
  return met;
}

function* firstBroken(conditions: readonly Condition[], test: Test): Wait<SqlError | undefined> {
  for (const condition of conditions) {
    if (!(yield* test([condition]))) {
      return foreignKeyViolation(condition.code, condition.reference);
    }
  }
  return undefined;
}

/** Whether all these conditions of one foreign key hold. Existing parent rows are locked. */
function* areMet(conditions: readonly Condition[], run: RunNested, lock: string): Wait<boolean> {
  const [{ code, reference }] = conditions as [Condition];
  const keys = conditions.map(({ values }) => values);
  if (code === ER.ROW_IS_REFERENCED_2) {
    const where = inCondition(ownNames(reference), keys.length);
    const sql = `SELECT 1 FROM ${named(reference.child)} WHERE ${where} LIMIT 1`;
    return (yield* run(sql, keys.flat())) === 0;
  }
  const { referenced } = reference.key;
  const columns = referenced.map(quoted).join(', ');
  const where = inCondition(referenced, keys.length);
  const sql = `SELECT DISTINCT ${columns} FROM ${named(reference.parent)} WHERE ${where} ${lock}`;
  return (yield* run(sql, keys.flat())) === keys.length;
}

/** Updates or deletes the rows that reference these rows' old keys. */
function* cascade(ctx: StatementContext, rows: readonly LinkedRow[], run: RunNested): Wait<void> {
  /** Keys grouped by the statement prefix that applies to them. */
  const alike = new Map<string, { readonly names: string[]; readonly keys: KeyValues[] }>();
  for (const row of rows) {
    for (const reference of row.links.to) {
      const lost = removedKey(ctx, row, reference);
      const action = actionOf(row, reference);
      if (lost === undefined || !cascades(action)) continue;
      const names = ownNames(reference);
      const table = named(reference.child);
      if (action === 'CASCADE' && row.after !== undefined) {
        const next = valuesAt(ctx, row.after, referencedBy(reference));
        const changes = names.map((name) => `${quoted(name)} = ?`).join(', ');
        const sql = `UPDATE ${table} SET ${changes} WHERE ${inCondition(names, 1)}`;
        yield* run(sql, [...next, ...lost]);
        continue;
      }
      const nulls = names.map((name) => `${quoted(name)} = NULL`).join(', ');
      const head = action === 'CASCADE' ? `DELETE FROM ${table}` : `UPDATE ${table} SET ${nulls}`;
      cached(alike, head, () => ({ names, keys: [] })).keys.push(lost);
    }
  }
  for (const [head, { names, keys }] of alike) {
    for (const batch of batchesOf(keys)) {
      yield* run(`${head} WHERE ${inCondition(names, batch.length)}`, batch.flat());
    }
  }
}

function batchesOf<T>(all: readonly T[]): T[][] {
  const batches: T[][] = [];
  for (let at = 0; at < all.length; at += MAX_KEYS) batches.push(all.slice(at, at + MAX_KEYS));
  return batches;
}

/** A row's old referenced key, if the change removed it. */
function removedKey(ctx: StatementContext, row: LinkedRow, by: Reference): KeyValues | undefined {
  const columns = referencedBy(by);
  if (row.before === undefined || isSame(row.after, row.before, columns)) return undefined;
  const values = valuesAt(ctx, row.before, columns);
  return values.includes(null) ? undefined : values;
}

function actionOf({ after }: LinkedRow, { key }: Reference): string | undefined {
  return after === undefined ? key.onDelete : key.onUpdate;
}

function cascades(action: string | undefined): boolean {
  return action === 'CASCADE' || action === 'SET NULL';
}

function referencedBy({ key, parent }: Reference): ColumnInfo[] {
  return key.referenced.map((name) => columnNamed(parent, name) as ColumnInfo);
}

function ownNames({ key, child }: Reference): string[] {
  return columnsAt(child, key.columns).map(({ name }) => name);
}

function isSame(a: Row | undefined, b: Row, columns: readonly ColumnInfo[]): boolean {
  return a !== undefined && columns.every(({ offset }) => a[offset] === b[offset]);
}

/** A row's values in some columns. A key with a NULL references nothing. */
function valuesAt(ctx: StatementContext, row: Row, columns: readonly ColumnInfo[]): KeyValues {
  return columns.map(({ offset, type }) => {
    const value = toSessionZone(
      fromStored(row[offset] ?? null, type),
      type,
      ctx.session.settings.zone,
    );
    if (type.name === 'BIT') return value as number | bigint | null;
    return type.bytes && typeof value === 'string' ? { hex: toHex(value) } : toDatum(value, type);
  });
}

function textOf(value: Parameter): string {
  if (value === null || typeof value !== 'object') return String(value);
  if ('hex' in value) return value.hex;
  return value.kind === 'real' ? String(value.value) : `${value.unscaled}e-${value.scale}`;
}

function named({ database, name }: { readonly database: string; readonly name: string }): string {
  return `${quoted(database)}.${quoted(name)}`;
}

/** An IN condition with a `?` for each value of `keys` keys. */
function inCondition(names: readonly string[], keys: number): string {
  const tuple = (parts: string[]) => (parts.length === 1 ? parts[0] : `(${parts.join(', ')})`);
  const marks = new Array(keys).fill(tuple(names.map(() => '?')));
  return `${tuple(names.map(quoted))} IN (${marks.join(', ')})`;
}
