import { ER } from '../../../base/error-codes.ts';
import type {
  PossibleResponses,
  PossibleRows,
  ReturnedRow,
} from '../../../checker/statements/record.ts';
import type { Cell, KeyAccess, KeyRead } from '../../../checker/timestamps/transaction.ts';
import type { QueryResult } from '../../../cluster/shared/session.ts';
import type { RowWrite, WriteStatement } from '../styles/write-forms.ts';
import { countsOf } from './affected-rows.ts';
import type { RecordedSession } from './recorded-session.ts';

/** A transaction of a case. It declares the responses of its statements, and notes their reads. */
export class PlainTransaction {
  /** Its reads and writes of single keys so far, which are judged whatever its outcome. */
  readonly accesses: KeyAccess[] = [];
  /** Whether COMMIT was sent, or a write under autocommit. */
  hasSentCommit = false;
  /** The errors of uniqueness checks that TiDB may defer until COMMIT. */
  private deferred: readonly number[] = [];

  constructor(readonly session: RecordedSession) {}

  async begin(sql: string): Promise<void> {
    await this.session.execute(sql);
  }

  async query(sql: string, rows: PossibleRows): Promise<readonly ReturnedRow[]> {
    return (await this.send(sql, { rows })).rows;
  }

  /** Notes the value that a query has returned for a key, and returns it. */
  saw<Value extends KeyRead['value']>(key: Cell, value: Value, isLocking: boolean): Value {
    this.accesses.push({ kind: isLocking ? 'locked' : 'snapshot', key, value });
    return value;
  }

  async write(write: RowWrite): Promise<void> {
    await this.sendWrite(write);
  }

  async commit(): Promise<void> {
    const { session, deferred: errors } = this;
    this.hasSentCommit = true;
    await session.execute('COMMIT', undefined, session.byDefault && { errors });
  }

  send(sql: string, possible: PossibleResponses): Promise<QueryResult> {
    return this.session.execute(sql, undefined, possible);
  }

  /** @param isUndone whether the transaction goes on without its effect */
  protected async sendWrite(statement: WriteStatement, isUndone = false): Promise<number> {
    const { sql, verb, before, access } = statement;
    const { accesses } = this;
    const possible = responsesTo(statement, this.session);
    this.deferred = possible.errors ?? this.deferred;
    const at = accesses.length;
    // Under autocommit, it may take effect without a response.
    if (access && !isUndone && verb !== 'delete') accesses.push(access);
    const { affectedRows } = await this.send(sql, possible);
    if (access === undefined || verb === 'insert') return affectedRows;
    // An UPDATE that found no row has written nothing, so its access is removed again.
    if (affectedRows === 0 && verb === 'update' && before.includes('absent')) accesses.length = at;
    const found = before.filter((state) =>
      countsOf(this.session, verb, [state]).includes(affectedRows),
    );
    if (found.length > 0 && found.length < before.length)
      accesses.splice(at, 0, { ...access, kind: 'count', affectedRows, found });
    return affectedRows;
  }
}

function responsesTo(
  { verb, before, rows, access }: WriteStatement,
  session: RecordedSession,
): PossibleResponses {
  const affectedRows = countsOf(session, verb, before, rows.length - 1);
  const isNew = before.every((state) => state === 'absent');
  if (isNew) return { affectedRows, isContended: access !== undefined };
  return {
    affectedRows,
    isContended: true,
    ...(verb === 'insert' && { errors: [ER.DUP_ENTRY] }),
    // It removes both the row that TiDB has cached, and a newer one that a unique index leads to.
    ...(verb === 'replace' && { affectedAfterLostLock: 3 }),
  };
}
