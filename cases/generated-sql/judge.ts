/** Runs steps on a server and on the reference model, and compares the two. */
import { UNCHANGED } from '../../checker/generated-sql/combinations.ts';
import { OF_STATEMENT, SERVER_DEFECTS } from '../../checker/statements/error-kinds.ts';
import { SqlError } from '../../cluster/shared/errors.ts';
import type { QueryResult } from '../../cluster/shared/session.ts';
import type { QueryPressure } from '../shared/pressure/case-query.ts';
import { isCancellation } from '../shared/pressure/session-quota.ts';
import {
  asInteger,
  failureText,
  isErrorOf,
  numberOf,
  throwIfInvalidStatement,
} from '../shared/responses.ts';
import { compareResponse } from './compare-response.ts';
import { QueryJudge } from './judge-query.ts';
import { applyWrite, type Effect } from './model/apply-write.ts';
import { ERROR, type ModelDatabase, Undecidable } from './model/tables.ts';
import { isDdl, isDelete, writeSql } from './model/write.ts';
import { combinationsOf, edgeCasesOf, hasSameRows } from './probe.ts';
import { firstDifference, scanTables } from './scan-tables.ts';
import { beginSql, DEFERRED_CHECKS, type ServerTraits } from './server.ts';
import type { Control, ReadStep, SplitStep, Step, WriteStep } from './step.ts';
import type { Transcript } from './transcript.ts';

/** The model of the tables of one round, which no other client uses. */
export class Judge {
  committed: ModelDatabase = new Map();
  /** The state if the latest commit has taken effect, as long as its outcome is not known. */
  inDoubt: ModelDatabase | undefined = undefined;
  /** Number of acknowledged commits. */
  commits = 0;
  /** The state as the open transaction sees it. */
  private uncommitted: ModelDatabase | undefined = undefined;
  private savepoint: ModelDatabase | undefined = undefined;
  /** Undoes the latest `set` step. */
  private restore: string | undefined = undefined;
  /** Like an optimistic transaction, a pessimistic one may find duplicates only at COMMIT. */
  private defersChecks = false;
  /** Such a transaction has written a duplicate key, so its COMMIT must fail. */
  private isDoomed = false;
  /** A probe of the open transaction has written rows with their own values. */
  private hasUnchangedRows = false;

  constructor(private readonly server: ServerTraits) {}

  /**
   * Skips a step that the model cannot decide, or that makes no sense in a reduced script. Throws
   * `MismatchFound`, or the database error of a fault.
   */
  async run(step: Step, transcript: Transcript): Promise<void> {
    if (this.isDoomed && step.kind !== 'commit' && step.kind !== 'rollback') {
      // Deleting the duplicate again must not save the transaction.
      if (step.kind === 'write' && isDelete(step.write)) {
        await responseTo(writeSql(step.write), transcript);
      }
      return;
    }
    const database = this.uncommitted ?? this.committed;
    try {
      if (step.kind === 'write') await this.write(step, database, transcript);
      else if (step.kind === 'split') await this.split(step, transcript);
      else if (step.kind === 'set') await this.set(step.settings, transcript);
      else if (step.kind === 'read') await this.read(step, database, transcript);
      else if (step.kind !== 'query') await this.control(step.kind, transcript);
      else {
        const judge = new QueryJudge(transcript, this.server, step);
        await judge.run(database, this.hasUnchangedRows);
      }
    } catch (error) {
      if (error instanceof Undecidable) return;
      if (isErrorOf(error, 'unsupported') && this.server.supportsAll)
        throw refusal(step, error, transcript);
      throwIfInvalidStatement(error);
      throw error;
    }
  }

  /** Forgets the open transaction, which has ended without a commit that is known. */
  endTransaction(): void {
    this.uncommitted = undefined;
    this.savepoint = undefined;
    this.defersChecks = false;
    this.isDoomed = false;
    this.hasUnchangedRows = false;
  }

  private async control(control: Control, transcript: Transcript): Promise<void> {
    const { uncommitted, savepoint, server } = this;
    if (control === 'begin') {
      if (uncommitted !== undefined) return;
      await transcript.execute(beginSql(server));
      this.uncommitted = this.committed;
    } else if (uncommitted === undefined) return;
    else if (control === 'savepoint') {
      await transcript.execute('SAVEPOINT s');
      this.savepoint = uncommitted;
    } else if (control === 'rollback-to') {
      if (savepoint === undefined) return;
      await transcript.execute('ROLLBACK TO SAVEPOINT s');
      this.uncommitted = savepoint;
    } else if (control === 'rollback') {
      await transcript.execute('ROLLBACK');
      this.endTransaction();
    } else {
      const failed = { database: this.committed, error: ERROR.duplicate };
      await this.commit('COMMIT', this.isDoomed ? failed : { database: uncommitted }, transcript);
    }
  }

  private async set(settings: readonly string[], transcript: Transcript): Promise<void> {
    if (this.restore !== undefined) await transcript.execute(this.restore);
    this.restore = undefined;
    this.defersChecks = settings.includes(DEFERRED_CHECKS);
    if (settings.length === 0) return;
    const names = settings.map((setting) => setting.split(' ')[0]);
    const [usual = []] = (await transcript.executeAside(`SELECT @@${names.join(', @@')}`)).rows;
    const literals = usual.map((value) => asInteger(value) ?? `'${String(value)}'`);
    this.restore = `SET ${names.map((name, at) => `${name} = ${literals[at]}`).join(', ')}`;
    await transcript.execute(`SET ${settings.join(', ')}`);
  }

  /** A split changes no result, so a server may also reject it. */
  private async split({ table, sql }: SplitStep, transcript: Transcript): Promise<void> {
    if (this.uncommitted === undefined && this.committed.has(table))
      await responseTo(sql, transcript);
  }

  private async write(
    step: WriteStep,
    database: ModelDatabase,
    transcript: Transcript,
  ): Promise<void> {
    const { write, quota } = step;
    const effect = applyWrite(write, database);
    const sql = writeSql(write);
    if (this.uncommitted === undefined) return this.commit(sql, effect, transcript);
    if (isDdl(write)) return;
    const isLimited = quota !== undefined && this.server.limitsMemory;
    const response = await (isLimited
      ? underQuota(quota, sql, transcript)
      : responseTo(sql, transcript));
    // The transaction goes on without any effect of the statement, as later reads will check.
    if (response === undefined) return transcript.count('cancelledWrites');
    const mayDefer = this.server.isOptimistic || this.defersChecks;
    this.isDoomed = mayDefer && effect.error === ERROR.duplicate && !(response instanceof SqlError);
    if (!this.isDoomed) compareResponse(effect, response, transcript, this.server);
    this.uncommitted = effect.database;
    if (step.probe === undefined || effect.error !== undefined) return;
    const isSame = hasSameRows(write.table.name, database, effect.database);
    const edges = edgeCasesOf(
      step.probe,
      database,
      this.hasUnchangedRows || (isSame && !isDelete(write)),
    );
    this.hasUnchangedRows ||= edges.includes(UNCHANGED);
    transcript.meet(combinationsOf(step.probe, edges));
  }

  private async commit(sql: string, effect: Effect, transcript: Transcript): Promise<void> {
    this.inDoubt = effect.database;
    compareResponse(effect, await responseTo(sql, transcript), transcript, this.server);
    this.inDoubt = undefined;
    this.committed = effect.database;
    if (effect.error === undefined) this.commits++;
    this.endTransaction();
  }

  /**
   * After an unknown outcome, the tables must all be as before the commit or all as after it. In
   * the first case the doubt remains, because the commit may still be on its way.
   */
  private async read(
    step: ReadStep,
    database: ModelDatabase,
    transcript: Transcript,
  ): Promise<void> {
    const { inDoubt } = this;
    const scans = await scanTables(step, database, transcript);
    if (inDoubt !== undefined) transcript.count('doubts');
    const found = firstDifference(scans, database);
    if (found === undefined) return;
    if (inDoubt === undefined || firstDifference(scans, inDoubt) !== undefined) {
      const other = inDoubt ? ', or the whole effect of a commit with an unknown outcome' : '';
      const expected = found.expected + other;
      throw transcript.mismatch({ ...found, check: 'contents', expected }, found.sql);
    }
    this.committed = inDoubt;
    this.inDoubt = undefined;
  }
}

function refusal({ kind }: Step, error: SqlError, transcript: Transcript): Error {
  const check = kind === 'query' ? 'results' : kind === 'read' ? 'contents' : 'writes';
  const [expected, observed] = ['support for the statement', `error ${failureText(error)}`];
  return transcript.mismatch({ check, expected, observed, code: error.code });
}

/** Throws the errors of faults, memory limits and unsupported SQL, and returns the others. */
async function responseTo(
  sql: string,
  transcript: Transcript,
  pressure?: QueryPressure,
): Promise<QueryResult | SqlError> {
  try {
    return await transcript.execute(sql, pressure);
  } catch (error) {
    if (isErrorOf(error, 'unsupported')) throw error;
    if (isErrorOf(error, ...OF_STATEMENT, ...SERVER_DEFECTS)) return error;
    throw error;
  }
}

/** Like `responseTo`; undefined if the quota has cancelled the statement. */
async function underQuota(quota: number, sql: string, transcript: Transcript) {
  const [[usual] = []] = (await transcript.executeAside('SELECT @@tidb_mem_quota_query')).rows;
  await transcript.execute(`SET tidb_mem_quota_query = ${quota}`);
  const response = await responseTo(sql, transcript, {}).catch((error: unknown) =>
    isCancellation(error) ? undefined : Promise.reject(error),
  );
  await transcript.execute(`SET tidb_mem_quota_query = ${numberOf(usual)}`);
  return response;
}
