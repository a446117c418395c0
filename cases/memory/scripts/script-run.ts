/**
 * # SQL scripts under pressure
 *
 * A generator cannot know the feature that a change adds, but the tests of that change do. As in
 * SQLite's out-of-memory tests, each read and write of a script is repeated under rising quotas
 * until it completes (`quota-climb.ts`). The execution that completes carries the script on, so a
 * script is compared with itself instead of its recorded output.
 *
 * Pressure must not change what later statements see, but even a cancelled INSERT uses up values of
 * AUTO_INCREMENT. Such a statement runs once with ample memory, and its pressure is postponed until
 * the script no longer needs its table.
 *
 * Scripts do not measure peak memory, so only the search finds a quota that is not enforced. A
 * finding that needs a temporary table may not recur.
 */

import { ER } from '../../../base/error-codes.ts';
import { beginsWith, headOf, kindOf } from '../../../base/sql-text/kind.ts';
import { definitionOf } from '../../../base/sql-text/tables.ts';
import { contentOf, quotedName, quotedString } from '../../../base/sql-text/tokens.ts';
import { UNATTRIBUTED } from '../../../checker/contract/execution.ts';
import { redactError } from '../../../checker/contract/redact.ts';
import type { ScriptProgress } from '../../../checker/contract/script-counts.ts';
import { codeOf } from '../../../checker/errors/errors.ts';
import { failureText, ignoreFailure } from '../../shared/responses.ts';
import { AMPLE_QUOTA_BYTES } from '../execute/ample-quota.ts';
import { fillsTables, whyLeftOut } from './left-out.ts';
import type { ScriptFile, SentStep, SqlScript } from './parse-script.ts';
import { type PostponedStatement, PostponedStatements } from './postponed-statements.ts';
import { queryRankOf } from './query-rank.ts';
import { type PressureResult, type ScriptKnowledge, ScriptPressure } from './script-pressure.ts';
import { ScriptSession, type ScriptSite } from './script-session.ts';
import { ScriptTally } from './script-tally.ts';
import { isMysqltest } from './source-file.ts';
import { type StatementTraits, traitsOf, unfixesTime } from './statement-traits.ts';

/** This makes NOW() deterministic, also after a script has returned to the server's clock. */
const FIXED_TIME = 'SET timestamp = 1700000000';

/** With small chunks, small tables spill too. */
const SETTINGS = ['SET tidb_init_chunk_size = 1', 'SET tidb_max_chunk_size = 32', FIXED_TIME];

/** TiDB's tester sets this, and the plans of its scripts depend on it. */
const TESTER_SETTING = "SET tidb_enable_clustered_index = 'int_only'";

/**
 * So many INSERTs of listed rows into one table get pressure, and after those only the 32nd, the
 * 64th and so on. Each check reads the whole table, which would take a dump quadratic time.
 */
const PRESSURED_INSERTS = 16;

/** The errors from this code on come from PD and TiKV, and not from the statement. */
const FIRST_CLUSTER_ERROR = 9000;

export class ScriptRun {
  /** Whether a lost connection or an error of the cluster has spoilt this pass. */
  isDisturbed = false;
  private readonly session: ScriptSession;
  private readonly pressure: ScriptPressure;
  private readonly tally = new ScriptTally();
  private readonly postponed = new PostponedStatements();
  /** By table, since its creation. */
  private readonly inserts = new Map<string, number>();
  /** The next file begins in the database in which the last has ended. */
  private use: string;

  constructor(
    private readonly script: SqlScript,
    private readonly site: ScriptSite,
    known: ScriptKnowledge,
  ) {
    this.session = new ScriptSession(site.server);
    this.pressure = new ScriptPressure(this.session, site, known, script.rank === 0);
    this.use = `USE ${quotedName(script.database)}`;
  }

  /** Rejects if the server fails before the script's first statement. */
  async run(): Promise<ScriptProgress> {
    const { script, site, tally, pressure } = this;
    for (const file of script.skipped ?? []) tally.skip(file);
    site.tables.forget();
    await site.tables.prepare({ setup: [], isScript: true });
    try {
      await this.session.send(`CREATE DATABASE ${quotedName(script.database)}`);
      for (const file of script.files) {
        if (!(await this.runFile(file))) break;
        tally.endFile();
      }
      await this.catchUp(this.postponed.takeAll(), 'ROLLBACK');
    } catch (error) {
      ignoreFailure(error);
      this.isDisturbed = true;
      const seen = { ...UNATTRIBUTED, error: failureText(error) };
      site.report({ ...seen, ...(await site.server.aftermath('', seen)) });
    }
    this.session.disconnect();
    if (pressure.isBroken || this.isDisturbed) site.tables.reset();
    const unfinished = script.files.length - tally.counts.whole;
    tally.counts.inPart = Math.min(1, unfinished);
    return { ...tally.progress, ...(pressure.isBroken && { endedByDefect: unfinished }) };
  }

  private get mayGoOn(): boolean {
    return !this.pressure.isBroken && !this.site.isOver();
  }

  /** Like the `mysql` client, it gives each file a session. Resolves to whether the file has ended. */
  private async runFile({ name, steps }: ScriptFile): Promise<boolean> {
    const { session, tally } = this;
    session.disconnect();
    session.history.endSession();
    for (const sql of [this.use, ...SETTINGS, ...(isMysqltest(name) ? [TESTER_SETTING] : [])])
      await session.send(sql);
    tally.file = name;
    for (const step of steps) {
      if (!this.mayGoOn) return false;
      tally.line = step.line;
      if ('sql' in step) await this.runStep(step);
      else tally.leaveOut(step.reason, step.fillsTables === true, step.queryRank);
    }
    return true;
  }

  private async runStep({ sql: written, mayFail }: SentStep): Promise<void> {
    const sql = await this.withPreparedText(written);
    const reason = sql === written ? undefined : whyLeftOut(sql);
    if (reason !== undefined) {
      // The name must not keep an earlier statement, which the next EXECUTE would run instead.
      await this.session.send(`PREPARE ${headOf(sql, 2)[1]?.source} FROM 'DO 0'`);
      this.tally.leaveOut(reason, false);
      return;
    }
    const executed = this.session.history.executedBy(sql) ?? sql;
    await this.pressure.secrets?.note(executed);
    const isPressured = ['read', 'write', 'description'].includes(kindOf(executed));
    const error = await (isPressured ? this.runOnRows(sql, executed) : this.runOnce(sql));
    if (error === undefined) return this.tally.succeed(queryRankOf(executed));
    const code = codeOf(error);
    this.isDisturbed ||= code >= FIRST_CLUSTER_ERROR;
    const losesData = code === ER.NO_SUCH_TABLE || fillsTables(executed);
    const shown = this.site.redacts ? redactError(error) : error;
    this.tally.fail(shown, losesData, mayFail === true, queryRankOf(executed));
  }

  /** Writes out the text of `PREPARE s FROM @text`, which only the server knows. */
  private async withPreparedText(sql: string): Promise<string> {
    const [, , , variable] = beginsWith(sql, 'prepare') ? headOf(sql, 4) : [];
    if (variable?.kind !== 'variable') return sql;
    const session = await this.session.connect();
    const result = await session
      .execute(`SELECT ${sql.slice(variable.start)}`)
      .catch(ignoreFailure);
    const text = result?.rows[0]?.[0];
    return sql.slice(0, variable.start) + quotedString(typeof text === 'string' ? text : '');
  }

  /** Resolves to the error of the statement, as the next method does. */
  private async runOnce(sql: string): Promise<string | undefined> {
    const { session } = this;
    const { verb, object, names = [] } = definitionOf(headOf(sql, sql.length)) ?? {};
    if (verb === 'drop' && object === 'table') {
      const tables = names.map((name) => name.toLowerCase());
      await this.catchUp(this.postponed.take(tables), 'COMMIT');
      for (const table of tables) this.inserts.delete(table);
    }
    let error = await session.send(sql);
    const [, database] = beginsWith(sql, 'use') ? headOf(sql, 2) : [];
    // The owner of a script has its database. A test may mean the error.
    if (database && error && codeOf(error) === ER.BAD_DB_ERROR && !isMysqltest(this.tally.file)) {
      await session.send(`CREATE DATABASE ${quotedName(contentOf(database))}`);
      error = await session.send(sql);
    }
    if (database && error === undefined) this.use = sql;
    if (unfixesTime(sql)) await session.send(FIXED_TIME);
    return error;
  }

  /** @param executed the statement itself, or the one that it executes */
  private async runOnRows(sql: string, executed: string): Promise<string | undefined> {
    const { session } = this;
    await session.connect();
    const traits = traitsOf(executed, session.history.definitionsOf(sql));
    const [table = ''] = traits.isWrite ? session.history.tablesOf(sql) : [];
    if (traits.isPlainInsert && !this.isInsertDue(table.toLowerCase())) return session.send(sql);
    if (traits.leavesTraces) {
      this.postponed.add({ sql, traits }, table.toLowerCase());
      return session.send(sql);
    }
    if (await this.pressure.spares(sql)) return session.send(sql);
    const wasInTransaction = session.history.isInTransaction;
    const { hasSucceeded, last } = await this.press(sql, traits);
    if (hasSucceeded || this.pressure.isBroken) return undefined;
    this.isDisturbed ||= last.ending === 'interrupted';
    // The script needs the effect of a write that has failed only under pressure.
    const keepsTransaction = last.session === 'usable' && session.history.isInTransaction;
    const isRepeatable = traits.isAtomic && last.contents !== 'changed' && !this.isDisturbed;
    if (
      isRepeatable &&
      last.quotaBytes < AMPLE_QUOTA_BYTES &&
      wasInTransaction === keepsTransaction
    )
      return session.send(sql);
    return last.result === 'reference' || this.isDisturbed ? last.error : undefined;
  }

  private isInsertDue(table: string): boolean {
    const number = (this.inserts.get(table) ?? 0) + 1;
    this.inserts.set(table, number);
    return number <= PRESSURED_INSERTS || (number & (number - 1)) === 0;
  }

  private async press(sql: string, traits: StatementTraits): Promise<PressureResult> {
    const { history } = this.session;
    const { isWrite, isAtomic, isPlainInsert, determined } = traits;
    const result = await this.pressure.apply({
      sql,
      isWrite,
      determined,
      tables: isAtomic ? history.tablesOf(sql) : [],
      canRehearse: isAtomic && !isPlainInsert && !history.isInTransaction,
    });
    const { counts } = this.tally;
    counts.executions += result.executions;
    if (result.executions > 0) counts.statements++;
    if (result.hasSucceeded && determined === 'nothing') counts.uncompared++;
    return result;
  }

  /**
   * Puts postponed statements under pressure. They have run before, so they may now fail.
   *
   * @param ending ends an open transaction, as the script is about to do
   */
  private async catchUp(statements: readonly PostponedStatement[], ending: string): Promise<void> {
    const { session } = this;
    for (const { sql, traits } of statements) {
      if (!this.mayGoOn) return;
      if (await this.pressure.spares(sql)) continue;
      if (session.history.isInTransaction) await session.send(ending);
      // An INSERT … SELECT may double its table each time, and any other write may cascade.
      const isUndone = traits.isAtomic && !(traits.isPlainInsert && ending === 'ROLLBACK');
      if (isUndone) await session.send('BEGIN');
      await this.press(sql, traits);
      if (isUndone && !this.pressure.isBroken) await session.send('ROLLBACK');
    }
  }
}
