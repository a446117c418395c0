import { ignoreFailure } from '../../../cases/responses.ts';
import { WrappedSession } from '../../../cases/wrapped-session.ts';
import type { Parameter } from '../../../cluster/shared/datum.ts';
import { SqlError } from '../../../cluster/shared/errors.ts';
import type { QueryResult, TxnInfo } from '../../../cluster/shared/session.ts';

const BEGINS = /^\s*(?:BEGIN|START TRANSACTION)\b[^;]*;?\s*$/i;
const COMMITS = /^\s*COMMIT\s*;?\s*$/i;

/**
 * A session on a real TiDB that asks for the timestamps of its transactions. It does so in separate
 * statements, so that their failure cannot be mistaken for that of a COMMIT.
 */
export class TimestampedSession extends WrappedSession {
  private info: TxnInfo | undefined = undefined;

  override get txnInfo(): TxnInfo | undefined {
    return this.info;
  }

  override async execute(sql: string, params?: readonly Parameter[]): Promise<QueryResult> {
    const begins = BEGINS.test(sql);
    if (begins) this.info = undefined;
    const result = await super.execute(sql, params);
    if (begins) await this.readStart(sql);
    else if (COMMITS.test(sql)) await this.readCommit();
    return result;
  }

  /** After a lost COMMIT it would be too late to ask. */
  private async readStart(begin: string): Promise<void> {
    const startTs = await this.variable('tidb_current_ts').catch((error: unknown) => {
      if (error instanceof SqlError) return '';
      throw error;
    });
    if (!/^[1-9]\d*$/.test(startTs)) return;
    this.info = { startTs, ...(/OPTIMISTIC/i.test(begin) && { isOptimistic: true }) };
  }

  /**
   * The variable describes another transaction if this one had no writes, or if TiDB has retried
   * it. `JSON.parse` would round its timestamps.
   */
  private async readCommit(): Promise<void> {
    const { info } = this;
    if (info === undefined) return;
    const json = (await this.variable('tidb_last_txn_info').catch(ignoreFailure)) ?? '';
    const startTs = /"start_ts":(\d+)/.exec(json)?.[1];
    const commitTs = /"commit_ts":([1-9]\d*)/.exec(json)?.[1];
    const protocol = /"txn_commit_mode":"(\w+)"/.exec(json)?.[1];
    if (startTs !== info.startTs || commitTs === undefined) return;
    this.info = { ...info, commitTs, ...(protocol && { protocol }) };
  }

  private async variable(name: string): Promise<string> {
    return String((await super.execute(`SELECT @@${name}`)).rows[0]?.[0]);
  }
}
