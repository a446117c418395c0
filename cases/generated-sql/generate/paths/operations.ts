/**
 * Operations for what only a real TiDB has: a reader of the write buffer for each access path, and
 * pipelined DML. They take turns, because a client under faults completes few operations.
 */
import type { Choices } from '../../../shared/choices.ts';
import { columnAt, constant, type ModelExpression, strictCall } from '../../model/expression.ts';
import { tableRelation } from '../../model/select.ts';
import { type Contents, contentsOf, type ModelDatabase, type Table } from '../../model/tables.ts';
import { whole } from '../../model/values.ts';
import { type ModelInsert, TARGET_SLOT, type Write } from '../../model/write.ts';
import { DEFERRED_CHECKS, type Features, PIPELINED_DML } from '../../server.ts';
import type { SqlOperation, Step } from '../../step.ts';
import { validValue } from '../schema.ts';
import { StatementState } from '../scope.ts';
import { randomSplit } from '../splits.ts';
import { initialRows, randomWrite } from '../writes.ts';
import { pathReads } from './reads.ts';
import { pathTable, UNIQUE_COLUMN } from './table.ts';

const ROWS = 16;
const SPREAD = 40;

/** Without the metadata lock, cached plans miss their transaction's writes (TiDB issue 64351). */
const PLAN_CACHE = 'tidb_enable_non_prepared_plan_cache = @@global.tidb_enable_metadata_lock';
const READ_COMMITTED = "transaction_isolation = 'READ-COMMITTED'";
const OLD_ROW_FORMAT = 'tidb_row_format_version = 1';

/** The session settings of each operation. */
const TURNS: readonly (readonly string[])[] = [
  [PLAN_CACHE],
  PIPELINED_DML,
  [PLAN_CACHE, READ_COMMITTED, OLD_ROW_FORMAT],
  PIPELINED_DML,
  [PLAN_CACHE, DEFERRED_CHECKS],
  [PLAN_CACHE, READ_COMMITTED],
  PIPELINED_DML,
  [PLAN_CACHE, OLD_ROW_FORMAT],
];

/** A round begins with so many turns, which have every setting between them. */
export const OPENING_TURNS = 5;

export class PathGenerator {
  readonly table: Table;
  turns = 0;

  constructor(
    private readonly choices: Choices,
    private readonly features: Features,
    layout: number,
  ) {
    this.table = pathTable(choices, features.collations, layout);
  }

  first(): Step[] {
    const { choices, table } = this;
    const writes: Write[] = [{ kind: 'create', table }, initialRows(choices, table, ROWS, SPREAD)];
    const splits = table.partitions ? [] : [randomSplit(choices, table, SPREAD)];
    return [...writes.map(stepOf), ...splits];
  }

  next(database: ModelDatabase): SqlOperation {
    const contents = contentsOf(database, this.table.name);
    const anyWrite = (): Write =>
      randomWrite(new StatementState(this.choices, [], SPREAD, 'tidb'), contents);
    const settings = TURNS[this.turns++ % TURNS.length] ?? [];
    if (settings === PIPELINED_DML)
      return { f: 'write', steps: under(settings, [stepOf(this.pipelined(anyWrite))]) };
    // With deferred checks, any error of a write would end the transaction.
    const steps = settings.includes(DEFERRED_CHECKS)
      ? this.transaction(contents, this.insert('INSERT', 1), [])
      : this.transaction(contents, this.insert('REPLACE', 6), this.choices.list(1, 2, anyWrite));
    const possible = settings.filter((each) => each !== DEFERRED_CHECKS || this.features.canDefer);
    return { f: 'probe', steps: under(possible, steps) };
  }

  /** The reads merge the snapshot with rows that the transaction has changed or locked. */
  private transaction({ table, rows }: Contents, insert: ModelInsert, later: Write[]): Step[] {
    const { choices } = this;
    const reads = pathReads(choices, { table, rows: [...rows, ...insert.rows] });
    const body = [insert, ...later].flatMap((write) => [stepOf(write), ...reads.splice(0, 2)]);
    const end = choices.oneIn(5) ? 'rollback' : 'commit';
    return [{ kind: 'begin' }, ...body, ...reads, { kind: end }];
  }

  private pipelined(anyWrite: () => Write): Write {
    const { choices, table } = this;
    const from = [{ relation: tableRelation(table), alias: table.name, slot: TARGET_SLOT }];
    const setAll = (value: ModelExpression): Write => {
      const assignments = [{ at: UNIQUE_COLUMN, value }];
      return { kind: 'modify', table, from, where: undefined, assignments };
    };
    const old = columnAt('int', `c${UNIQUE_COLUMN}`, TARGET_SLOT, UNIQUE_COLUMN);
    const plus = (n: number) => strictCall<bigint>('int', `$ + ${n}`, [old], (v) => v + whole(n));
    const write = choices.weighted([
      [4, anyWrite],
      [2, () => this.insert('REPLACE', 6)],
      [2, () => setAll(plus(choices.pick([SPREAD, -SPREAD])))],
      // These fail once some rows are flushed: on a value out of range, and on a duplicate.
      [2, () => setAll(plus(2 ** 31 - SPREAD / 2))],
      [1, () => setAll(constant('int', whole(SPREAD)))],
    ]);
    // By design, a pipelined UPDATE IGNORE does not ignore duplicates.
    return write.kind === 'modify' ? { ...write, ignore: false } : write;
  }

  private insert(verb: ModelInsert['verb'], count: number): ModelInsert {
    const { choices, table } = this;
    const row = () => table.columns.map((column) => validValue(choices, column, SPREAD));
    const rows = Array.from({ length: count }, row);
    return { kind: 'insert', table, verb, columns: [...table.columns.keys()], rows };
  }
}

function stepOf(write: Write): Step {
  return { kind: 'write', write };
}

function under(settings: readonly string[], steps: readonly Step[]): Step[] {
  return [{ kind: 'set', settings }, ...steps, { kind: 'set', settings: [] }];
}
