import { ER } from '../../../../base/error-codes.ts';
import { ignoreFailure } from '../../../../cases/shared/responses.ts';
import type {
  RecordedSession,
  StatementListener,
} from '../../../../cases/shared/statements/recorded-session.ts';
import { type StatementRecord, verbOf } from '../../../../checker/statements/record.ts';
import { isTimestamp } from '../../../../checker/timestamps/transaction.ts';
import { SqlError } from '../../../../cluster/shared/errors.ts';
import type { TxnInfo } from '../../../../cluster/shared/session.ts';

/** Old releases lack some of the variables. */
const POSSIBLE = { errors: [ER.UNKNOWN_SYSTEM_VARIABLE] };

/**
 * Asks a real TiDB for the timestamps of a session's transactions. It does so in separate
 * statements, so that their failure cannot be mistaken for that of a COMMIT.
 */
export class TimestampQueries implements StatementListener {
  constructor(private readonly session: RecordedSession) {}

  async ended({ sql, transaction, failure }: StatementRecord): Promise<void> {
    if (transaction === undefined || failure !== undefined) return;
    const verb = verbOf(sql);
    if (transaction.isAutocommit) transaction.info = await this.afterAutocommit(verb);
    else if (verb === 'BEGIN' || verb === 'START') transaction.info = await this.afterBegin(sql);
    else if (verb === 'COMMIT') transaction.info &&= await this.withCommit(transaction.info);
  }

  /** After a lost COMMIT it would be too late to ask. */
  private async afterBegin(sql: string): Promise<TxnInfo | undefined> {
    const startTs = await this.variable('tidb_current_ts').catch((error: unknown) => {
      if (error instanceof SqlError) return '';
      throw error;
    });
    if (!/^[1-9]\d*$/.test(startTs)) return undefined;
    return { startTs, ...(/OPTIMISTIC/i.test(sql) && { isOptimistic: true }) };
  }

  private async afterAutocommit(verb: string): Promise<TxnInfo | undefined> {
    const json = await this.variable('tidb_last_query_info').catch(ignoreFailure);
    const startTs = timestampIn(json, 'start_ts');
    if (startTs === undefined) return undefined;
    return verb === 'SELECT' ? { startTs } : this.withCommit({ startTs });
  }

  /** The variable describes another transaction if this one had no writes, or was retried. */
  private async withCommit(info: TxnInfo): Promise<TxnInfo> {
    const json = (await this.variable('tidb_last_txn_info').catch(ignoreFailure)) ?? '';
    const commitTs = timestampIn(json, 'commit_ts');
    const protocol = /"txn_commit_mode":"(\w+)"/.exec(json)?.[1];
    if (timestampIn(json, 'start_ts') !== info.startTs || commitTs === undefined) return info;
    const isBound = protocol === '2pc' && json.includes('_fallback":true');
    const commit = isBound ? { maxCommitTs: commitTs } : { commitTs };
    return { ...info, ...commit, ...(protocol && { protocol }) };
  }

  private async variable(name: string): Promise<string> {
    return String((await this.session.ask(`SELECT @@${name}`, POSSIBLE)).rows[0]?.[0]);
  }
}

/** `JSON.parse` would round it. */
function timestampIn(json: string | undefined, name: string): string | undefined {
  const digits = new RegExp(`"${name}":([1-9]\\d*)`).exec(json ?? '')?.[1];
  return digits !== undefined && isTimestamp(digits) ? digits : undefined;
}
