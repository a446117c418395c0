/**
 * Work that must leave no trace in a transaction that then commits. Each would break the case's
 * rule if it did: it inserts a stray row, or removes one that the transaction has written.
 */

import { ER } from '../../base/error-codes.ts';
import { SqlError } from '../../cluster/shared/errors.ts';
import type { Session } from '../../cluster/shared/session.ts';
import type { Choices } from '../choices.ts';
import { queryUnderPressure } from '../pressure/case-query.ts';
import { isCancellation, quotaOf } from '../pressure/session-quota.ts';
import { UnexpectedAnswer } from '../responses.ts';
import { integerKeyOf, type SqlRow, type WorkloadTable } from '../workload-table.ts';
import type { UndoneWork } from './index.ts';
import { deletionOf, equalities, into, whereKey } from './write-forms.ts';

/** Enough to grow the write buffer several times. */
const CANCELLED_ROWS = 64;

export interface UndoneRequest {
  readonly session: Session;
  readonly choices: Choices;
  readonly table: WorkloadTable;
  /** The row that the transaction has just written, or writes next. */
  readonly row: SqlRow;
  /** The rows that it has written so far. */
  readonly written: readonly SqlRow[];
  /** No two clients have the same. */
  readonly process: number;
  connect(): Promise<Session>;
}

/** Each rejects unless the transaction can go on, and has none of its effects. */
export const UNDONE_WORK: Readonly<Record<UndoneWork, (request: UndoneRequest) => Promise<void>>> =
  {
    savepoint: rolledBackSavepoint,
    'duplicate-key': duplicateKey,
    'lock-timeout': lockTimeout,
    'quota-cancel': cancelledWrite,
  };

async function rolledBackSavepoint({ session, choices, table, row }: UndoneRequest): Promise<void> {
  const changes = [deletionOf(table, row), `REPLACE ${into(table, [table.strayOf(row)])}`];
  await session.execute('SAVEPOINT undone');
  for (const sql of choices.some(changes, 1, 2)) await session.execute(sql);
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
  return expectFailure(session.execute(choices.pick(statements)), withCode(ER.DUP_ENTRY));
}

async function lockTimeout(request: UndoneRequest): Promise<void> {
  const { session, table, row } = request;
  const blocked = unusedRow(request, 0);
  const holder = await request.connect();
  try {
    await holder.execute('BEGIN PESSIMISTIC');
    await holder.execute(`INSERT ${into(table, [blocked])}`);
    await session.execute('SET innodb_lock_wait_timeout = 1');
    const write = session
      .execute(`REPLACE ${into(table, [table.strayOf(row), blocked])}`)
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
      quotaBytes: choices.quota(),
      nextQuotaBytes: await quotaOf(session),
    },
  );
  await expectFailure(write, isCancellation);
}

/** No other client locks it, so that a wait for it cannot be part of a deadlock. */
function unusedRow({ table, row, process }: UndoneRequest, nth: number): SqlRow {
  return { ...table.strayOf(row), [integerKeyOf(table)]: -1 - nth - process * CANCELLED_ROWS };
}

/** A lock may have been lost, or a quota may suffice. The transaction must then be rolled back. */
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
