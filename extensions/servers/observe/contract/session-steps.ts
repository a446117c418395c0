import { assignmentsIn } from '../../../../base/sql-text/assignments.ts';
import { beginsWith, isOnRows, kindOf } from '../../../../base/sql-text/kind.ts';
import { namesOf } from '../../../../base/sql-text/tables.ts';
import { codeTokensOf, contentOf, mentions } from '../../../../base/sql-text/tokens.ts';
import type { ExecutionRecord } from '../../../../checker/contract/execution.ts';
import type { TableJournal } from './table-journal.ts';

/** A quota from here on is no pressure: it is TiDB's default. */
const DEFAULT_QUOTA_BYTES = 2 ** 30;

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
    // Locks are kept in the write buffer, too.
    return [...this.past, sql].some(
      (each) => kindOf(each) === 'write' || mentions(codeTokensOf(each), 'for update'),
    );
  }

  failed(sql: string): void {
    if (beginsWith(sql, 'commit')) this.past = [];
  }

  get isUnderPressure(): boolean {
    return this.quotaBytes > 0 && this.quotaBytes < DEFAULT_QUOTA_BYTES;
  }

  succeeded(sent: string): void {
    const sql = sent.trim().replace(/;$/, '');
    const kind = kindOf(sql);
    if (beginsWith(sql, 'set')) this.noteSettings(sql);
    else if (kind === 'begin') this.past = [sql];
    else if (kind === 'rollback') this.past = [];
    else if (kind === 'commit') {
      this.journal?.add([...this.past, sql]);
      this.past = [];
    } else if (this.past.length === 0) this.journal?.add([sql]);
    else if (!isDiagnostic(sql)) this.past.push(sql);
  }

  private noteSettings(sql: string): void {
    const assignments = assignmentsIn(sql);
    // A repetition must not change the settings of the whole server.
    if (assignments.some(({ scope }) => scope === 'global')) return;
    const assigned = (variable: string): string | undefined =>
      assignments
        .findLast(({ name }) => name === variable)
        ?.value.map(contentOf)
        .join('');
    const quota = assigned('tidb_mem_quota_query');
    if (quota !== undefined)
      this.quotaBytes = Math.max(
        0,
        /^-?\d/.test(quota) ? Number(quota) || 0 : this.serverQuotaBytes,
      );
    if (quota !== undefined && assignments.length === 1) return;
    const throttling = assigned('tidb_enable_rate_limit_action');
    if (throttling !== undefined) this.throttles = !/^(?:0|off)$/i.test(throttling);
    const variables = assignments
      .map(({ name, scope }) => (scope === 'unknown' ? sql : name))
      .join();
    this.settings.delete(variables);
    this.settings.set(variables, sql);
  }

  recordOf(
    sql: string,
    quotaBytes = this.quotaBytes,
  ): Pick<ExecutionRecord, 'sql' | 'quotaBytes' | 'scenario'> {
    const isRead = kindOf(sql) === 'read';
    // Repetitions must leave the tables as they are.
    const past = this.past.length > 0 || isRead ? [...this.past] : ['BEGIN'];
    const setup = isOnRows(sql) ? this.journal?.setupFor([...past, sql]) : undefined;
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

/** Whether it is a read that a script does not need. */
function isDiagnostic(sql: string): boolean {
  const kind = kindOf(sql);
  if (kind !== 'read') return kind === 'description';
  const tokens = codeTokensOf(sql);
  return tokens[1]?.text.startsWith('@@') === true || namesOf(tokens).has('information_schema');
}
