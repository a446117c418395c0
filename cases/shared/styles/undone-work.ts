/**
 * Work that must leave no trace in a transaction that then commits. Each would break the case's
 * rule if it did: it inserts a stray row, or removes one that the transaction has written.
 */

import { ER } from '../../../base/error-codes.ts';
import type { RowState } from '../../../checker/timestamps/transaction.ts';
import { SqlError } from '../../../cluster/shared/errors.ts';
import type { Choices } from '../choices.ts';
import { queryUnderPressure } from '../pressure/case-query.ts';
import { isCancellation, quotaOf } from '../pressure/session-quota.ts';
import { UnexpectedAnswer } from '../responses.ts';
import { ABSENT, countsOf } from '../statements/affected-rows.ts';
import { type RecordedSession, SUCCEEDS } from '../statements/recorded-session.ts';
import { integerKeyOf, type SqlRow, type WorkloadTable } from '../workload-table.ts';
import type { UndoneWork } from './index.ts';
import {
  deletionOf,
  equalities,
  into,
  type RowWrite,
  type SendWrite,
  type WriteStatement,
  whereKey,
} from './write-forms.ts';

/** Enough to grow the write buffer several times. */
const CANCELLED_ROWS = 64;

export interface UndoneRequest {
  readonly session: RecordedSession;
  readonly send: SendWrite;
  /** The write that the transaction has just made, or makes next. */
  readonly write: RowWrite;
  readonly choices: Choices;
  readonly table: WorkloadTable;
  /** The first row of that write. */
  readonly row: SqlRow;
  /** The rows that it has written so far. */
  readonly written: readonly SqlRow[];
  /** No two clients have the same. */
  readonly process: number;
  connect(): Promise<RecordedSession>;
}

/** Each rejects unless the transaction can go on, and has none of its effects. */
export const UNDONE_WORK: Readonly<Record<UndoneWork, (request: UndoneRequest) => Promise<void>>> =
  {
    savepoint: rolledBackSavepoint,
    'duplicate-key': duplicateKey,
    'lock-timeout': lockTimeout,
    'quota-cancel': cancelledWrite,
  };

async function rolledBackSavepoint(request: UndoneRequest): Promise<void> {
  const { session, send, choices, write, table, row } = request;
  const strays = [table.strayOf(row)] as const;
  const key = table.strayKeyOf?.(row);
  const changes: WriteStatement[] = [
    { ...write, sql: deletionOf(table, row), verb: 'delete' },
    {
      sql: `REPLACE ${into(table, strays)}`,
      verb: 'replace',
      rows: strays,
      before: strayStates(table),
      access: key === undefined ? undefined : { kind: 'write', key, value: undefined },
    },
  ];
  await session.execute('SAVEPOINT undone');
  for (const statement of choices.some(changes, 1, 2)) await send(statement);
  await session.execute('ROLLBACK TO SAVEPOINT undone');
}

/** The duplicate is in the transaction's own writes, so an optimistic one notices it too. */
function duplicateKey({ session, choices, table, row, written }: UndoneRequest): Promise<void> {
  const statements = [`INSERT ${into(table, [table.strayOf(row), row, row])}`];
  const other = written.find((each) => whereKey(table, each) !== whereKey(table, row));
  if (other !== undefined && written.includes(row)) {
    const set = equalities(table.key, other).join(', ');
    statements.push(`UPDATE ${table.name} SET ${set} ${whereKey(table, row)}`);
  }
  const write = session.execute(choices.pick(statements), undefined, { failsWith: ER.DUP_ENTRY });
  return expectFailure(write, withCode(ER.DUP_ENTRY));
}

async function lockTimeout(request: UndoneRequest): Promise<void> {
  const { session, table, row } = request;
  const blocked = unusedRow(request, 0);
  const holder = await request.connect();
  holder.byDefault = SUCCEEDS;
  try {
    await holder.execute('BEGIN PESSIMISTIC');
    await holder.execute(`INSERT ${into(table, [blocked])}`, undefined, { affectedRows: [1] });
    await session.execute('SET innodb_lock_wait_timeout = 1');
    const sql = `REPLACE ${into(table, [table.strayOf(row), blocked])}`;
    const write = session
      .execute(sql, undefined, { failsWith: ER.LOCK_WAIT_TIMEOUT })
      // If the holder has really lost its lock, a repetition cannot meet it either.
      .then(() => session.execute(sql, undefined, { holdsItsLocks: true, affectedRows: [2, 3, 4] }))
      .finally(() =>
        session.execute('SET innodb_lock_wait_timeout = @@global.innodb_lock_wait_timeout'),
      );
    await expectFailure(write, withCode(ER.LOCK_WAIT_TIMEOUT));
  } finally {
    holder.close();
  }
}

/** The judge of the quota contract gets this statement too. */
async function cancelledWrite(request: UndoneRequest): Promise<void> {
  const { session, choices, table, row } = request;
  const others = choices.list(CANCELLED_ROWS / 2, CANCELLED_ROWS, (at) => unusedRow(request, at));
  const write = queryUnderPressure(
    session,
    `REPLACE ${into(table, [table.strayOf(row), ...others])}`,
    {
      possible: { affectedRows: countsOf(session, 'replace', strayStates(table), others.length) },
      quotaBytes: choices.quota(),
      nextQuotaBytes: await quotaOf(session),
    },
  );
  await expectFailure(write, isCancellation);
}

function strayStates({ strayKeyOf }: WorkloadTable): readonly RowState[] {
  return strayKeyOf ? ['absent', 'different'] : ABSENT;
}

/** No other client locks it, so that a wait for it cannot be part of a deadlock. */
function unusedRow({ table, row, process }: UndoneRequest, nth: number): SqlRow {
  return { ...table.strayOf(row), [integerKeyOf(table)]: -1 - nth - process * CANCELLED_ROWS };
}

/** After a success, which the statement's verdict covers, the transaction must be rolled back. */
async function expectFailure(
  statement: Promise<unknown>,
  isExpected: (error: unknown) => boolean,
): Promise<void> {
  try {
    await statement;
  } catch (error) {
    if (isExpected(error)) return;
    throw error;
  }
  throw new UnexpectedAnswer('rolled back, because a write that was meant to fail succeeded');
}

function withCode(code: number): (error: unknown) => boolean {
  return (error) => error instanceof SqlError && error.code === code;
}
