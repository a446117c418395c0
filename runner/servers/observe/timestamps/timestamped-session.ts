import { failureText, ignoreFailure } from '../../../../cases/responses.ts';
import { WrappedSession } from '../../../../cases/wrapped-session.ts';
import type { Parameter } from '../../../../cluster/shared/datum.ts';
import { SqlError } from '../../../../cluster/shared/errors.ts';
import type { QueryResult, Session, TxnInfo } from '../../../../cluster/shared/session.ts';
import type { ServerStatement } from '../../../../rules/server-evidence.ts';
import { withValues } from '../../connect/parameters.ts';
import {
  resultText,
  type SentTransaction,
  type TransactionJournal,
} from './transaction-journal.ts';

const STATEMENTS_KEPT = 32;
const BEGINS = /^\s*(?:BEGIN|START TRANSACTION)\b[^;]*;?\s*$/i;
const COMMITS = /^\s*COMMIT\s*;?\s*$/i;

/**
 * A session on a real TiDB that asks for the timestamps of its transactions. It does so in separate
 * statements, so that their failure cannot be mistaken for that of a COMMIT.
 */
export class TimestampedSession extends WrappedSession {
  private latest: SentTransaction | undefined = undefined;
  private isOpen = false;

  constructor(
    session: Session,
    private readonly journal: TransactionJournal,
    private readonly node: string | undefined,
  ) {
    super(session);
  }

  override get txnInfo(): TxnInfo | undefined {
    return this.latest?.info;
  }

  override async execute(text: string, params?: readonly Parameter[]): Promise<QueryResult> {
    const sql = withValues(text, params);
    const fromUs = this.journal.nowUs();
    const begins = BEGINS.test(sql);
    if (begins) this.latest = undefined;
    const result = await super.execute(text, params).catch((error: unknown) => {
      this.note(sql, fromUs, error instanceof SqlError ? 'error' : 'lost', failureText(error));
      throw error;
    });
    if (begins) await this.readStart(sql);
    if (this.journal.isOn) this.note(sql, fromUs, 'ok', resultText(result));
    if (COMMITS.test(sql)) await this.readCommit();
    return result;
  }

  private note(
    sql: string,
    fromUs: number,
    outcome: ServerStatement['outcome'],
    result: string,
  ): void {
    const { statements } = this.latest ?? {};
    if (!this.isOpen || statements === undefined) return;
    statements.push({ sql, fromUs, untilUs: this.journal.nowUs(), outcome, result });
    this.isOpen = statements.length < STATEMENTS_KEPT && !/^(?:COMMIT|ROLLBACK)$/.test(sql);
  }

  /** After a lost COMMIT it would be too late to ask. */
  private async readStart(begin: string): Promise<void> {
    const startTs = await this.variable('tidb_current_ts').catch((error: unknown) => {
      if (error instanceof SqlError) return '';
      throw error;
    });
    if (!/^[1-9]\d*$/.test(startTs)) return;
    const info: TxnInfo = { startTs, ...(/OPTIMISTIC/i.test(begin) && { isOptimistic: true }) };
    this.latest = { node: this.node, info, statements: [] };
    this.isOpen = true;
    this.journal.add(this.latest);
  }

  /**
   * The variable describes another transaction if this one had no writes, or if TiDB has retried
   * it. `JSON.parse` would round its timestamps.
   */
  private async readCommit(): Promise<void> {
    const { latest } = this;
    if (latest === undefined) return;
    const json = (await this.variable('tidb_last_txn_info').catch(ignoreFailure)) ?? '';
    const startTs = /"start_ts":(\d+)/.exec(json)?.[1];
    const commitTs = /"commit_ts":([1-9]\d*)/.exec(json)?.[1];
    const protocol = /"txn_commit_mode":"(\w+)"/.exec(json)?.[1];
    if (startTs !== latest.info.startTs || commitTs === undefined) return;
    // A 1PC whose response was lost may have committed below the commit_ts of its retry.
    if (protocol === '2pc' && json.includes('_fallback":true')) return;
    latest.info = { ...latest.info, commitTs, ...(protocol && { protocol }) };
  }

  private async variable(name: string): Promise<string> {
    return String((await super.execute(`SELECT @@${name}`)).rows[0]?.[0]);
  }
}
