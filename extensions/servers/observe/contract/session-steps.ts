import type { ExecutionRecord } from '../../../../checker/contract/execution.ts';
import type { TableJournal } from './table-journal.ts';

const SETS_QUOTA = /\btidb_mem_quota_query\s*=\s*([^\s,;]+)/i;

/** A repetition must not change the settings of the whole server. */
const SETS_GLOBAL = /\bGLOBAL\b/i;

/** The statements that do not end a transaction, whether they succeed or not. */
export const KEEPS_TRANSACTION = /^\W*(?:SELECT|WITH|INSERT|REPLACE|UPDATE|DELETE)\b/i;

/** Reads that a script does not need. */
const DIAGNOSTIC = /^(?:EXPLAIN|SHOW|SELECT @@)|information_schema/i;

/** A quota from here on is no pressure: it is TiDB's default. */
const DEFAULT_QUOTA_BYTES = 2 ** 30;

const SETS_THROTTLING = /\btidb_enable_rate_limit_action\s*=\s*'?(\w+)/i;

/** Locks are kept in the write buffer, too. */
const FILLS_WRITE_BUFFER = /\b(?:INSERT|REPLACE|UPDATE|DELETE)\b/i;

/** What a session has set and done, as far as the judge and a bug report need it. */
export class SessionSteps {
  /** The latest SET statement of each list of variables. */
  private readonly settings = new Map<string, string>();
  /** The successful statements of the open transaction. */
  private past: string[] = [];
  /** 0 if it has none. */
  quotaBytes: number;
  /** Undefined while it has the server's setting. */
  throttles: boolean | undefined = undefined;

  /** @param journal absent if the caller knows the steps of its statements */
  constructor(
    private readonly serverQuotaBytes: number,
    private readonly journal?: TableJournal,
  ) {
    this.quotaBytes = Math.max(0, serverQuotaBytes);
  }

  hasWriteBuffer(sql: string): boolean {
    return [...this.past, sql].some((each) => FILLS_WRITE_BUFFER.test(each));
  }

  failed(sql: string): void {
    if (/^COMMIT/i.test(sql)) this.past = [];
  }

  get isUnderPressure(): boolean {
    return this.quotaBytes > 0 && this.quotaBytes < DEFAULT_QUOTA_BYTES;
  }

  succeeded(sent: string): void {
    const sql = sent.trim().replace(/;$/, '');
    if (/^SET\s/i.test(sql)) {
      if (SETS_GLOBAL.test(sql)) return;
      const quota = SETS_QUOTA.exec(sql)?.[1];
      if (quota !== undefined)
        this.quotaBytes = Math.max(
          0,
          /^-?\d/.test(quota) ? Number(quota) || 0 : this.serverQuotaBytes,
        );
      if (quota !== undefined && !sql.includes(',')) return;
      const throttling = SETS_THROTTLING.exec(sql)?.[1];
      if (throttling !== undefined) this.throttles = !/^(?:0|off)$/i.test(throttling);
      const variables = sql.replaceAll(/=[^,]*/g, '');
      this.settings.delete(variables);
      this.settings.set(variables, sql);
    } else if (/^(?:BEGIN|START TRANSACTION)/i.test(sql)) this.past = [sql];
    else if (/^ROLLBACK$/i.test(sql)) this.past = [];
    else if (/^COMMIT/i.test(sql)) {
      this.journal?.add([...this.past, sql]);
      this.past = [];
    } else if (this.past.length === 0) this.journal?.add([sql]);
    else if (!DIAGNOSTIC.test(sql)) this.past.push(sql);
  }

  recordOf(
    sql: string,
    quotaBytes = this.quotaBytes,
  ): Pick<ExecutionRecord, 'sql' | 'quotaBytes' | 'scenario'> {
    const isRead = /^\W*(?:SELECT|WITH)\b/i.test(sql);
    // Repetitions must leave the tables as they are.
    const past = this.past.length > 0 || isRead ? [...this.past] : ['BEGIN'];
    const setup = KEEPS_TRANSACTION.test(sql) ? this.journal?.setupFor([...past, sql]) : undefined;
    if (setup === undefined) return { sql, quotaBytes };
    const settings = [...this.settings.values()];
    const forSetup = settings.filter((each) => !each.includes('tidb_'));
    const scenario = {
      setup: [...forSetup, ...setup],
      settings,
      past,
      sql,
      quotaBytes: quotaBytes || DEFAULT_QUOTA_BYTES,
    };
    return { sql, quotaBytes, scenario };
  }
}
