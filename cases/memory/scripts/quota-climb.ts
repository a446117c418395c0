/** One statement of a script under rising quotas, until it is no longer cancelled. */

import { ER } from '../../../base/error-codes.ts';
import { quotedName } from '../../../base/sql-text/tokens.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { type ExecutionRecord, hasKillError } from '../../../checker/contract/execution.ts';
import { codeOf } from '../../../checker/errors/errors.ts';
import type { Choices } from '../../shared/choices.ts';
import { executeUnderPressure, type PressureOutcome } from '../../shared/pressure/executor.ts';
import { areEqual, type ResultDigest } from '../../shared/pressure/result-digest.ts';
import { ignoreFailure } from '../../shared/responses.ts';
import { AMPLE_QUOTA_BYTES } from '../execute/ample-quota.ts';
import { limitUnderPressureUs } from '../execute/scenario-runner.ts';
import { mayFailWith } from '../execute/trial.ts';
import type { PressureSession, ServerAccess } from '../server-access.ts';

const REFERENCE_LIMIT_US = 5 * SECOND_US;

/** The first quota stops a statement at its first allocation. The second is about this large. */
const SECOND_QUOTA_BYTES = 100;

export interface ScriptStatement {
  readonly sql: string;
  readonly isWrite: boolean;
  /** The part of its result that every correct execution has. */
  readonly determined: 'rows' | 'count' | 'nothing';
  /** The tables that a cancellation must leave as they were. */
  readonly tables: readonly string[];
  /** Whether its effect can be tried in a transaction that is rolled back. */
  readonly canRehearse: boolean;
}

/** A record, with the query that shows the rows which it should not have written. */
export type ClimbStep = ExecutionRecord & { readonly contentsSql?: string };

type Outcome = PressureOutcome<ResultDigest>;

/** What a statement returns and leaves with ample memory. */
interface Expected {
  readonly result: ResultDigest;
  readonly contents: Contents;
}

type Contents = readonly (ResultDigest | undefined)[];

export class QuotaClimb {
  readonly steps: ClimbStep[] = [];
  /** Whether its last execution under pressure has succeeded. */
  hasSucceeded = false;
  private limitUs = limitUnderPressureUs(0);
  /** A round trip takes as long as a small statement, so none is spent on a quota that is set. */
  private sessionQuotaBytes = AMPLE_QUOTA_BYTES;

  /**
   * @param session has ample memory, and is left so
   * @param examine adds the evidence from outside the session to a record
   */
  constructor(
    private readonly server: ServerAccess,
    private readonly session: PressureSession,
    private readonly statement: ScriptStatement,
    private readonly examine: (record: ExecutionRecord) => Promise<ExecutionRecord>,
  ) {}

  get isSessionLost(): boolean {
    return this.steps.some(({ session }) => session !== 'usable');
  }

  async climb(quotas: Iterable<number>): Promise<void> {
    const { isWrite } = this.statement;
    const expected = isWrite ? await this.rehearse() : await this.readReference();
    if (this.isSessionLost || (!isWrite && expected === undefined)) return;
    const before = await this.readContents();
    for (const [quotaBytes, next] of withNext(quotas)) {
      // Its tables are read after each cancellation, which needs ample memory.
      const retryQuotaBytes = before.length === 0 ? next : undefined;
      const { record, result } = await this.execute(quotaBytes, this.limitUs, retryQuotaBytes);
      this.hasSucceeded = result !== undefined;
      if (result !== undefined) this.steps.push(await this.compared(record, result, expected));
      else if (record.ending === 'failed') this.steps.push(this.explained(record, expected));
      else this.steps.push({ ...record, ...(await this.changeSince(before, record)) });
      const { ending, contents } = this.steps.at(-1) as ClimbStep;
      const isStopped = ending === 'cancelled' || ending === 'panicked';
      if (!isStopped || this.isSessionLost || contents === 'changed') return;
    }
  }

  private async execute(
    quotaBytes: number,
    limitUs: number,
    retryQuotaBytes?: number,
  ): Promise<Outcome> {
    const { server, session, statement } = this;
    const outcome = await executeUnderPressure(session, {
      sql: statement.sql,
      quotaBytes,
      nextQuotaBytes: AMPLE_QUOTA_BYTES,
      limitUs: Math.max(limitUs * (server.slowdown ?? 1), server.leastLimitUs ?? 0),
      isUnmeasured: true,
      retryQuotaBytes,
      ...(quotaBytes === this.sessionQuotaBytes && { quotaSql: [] }),
      mayFailWith,
      send: () => session.digest(statement.sql, 'text', 0),
    });
    this.sessionQuotaBytes = outcome.retryQuotaBytes ?? AMPLE_QUOTA_BYTES;
    // Nothing else kills it. A reader that notices the quota first reports it as a KILL.
    const isKilled = outcome.record.ending === 'failed' && hasKillError(outcome.record);
    const record = { ...outcome.record, ...(isKilled && { ending: 'cancelled' as const }) };
    return { ...outcome, record: await this.examine(record) };
  }

  /** Some statements, such as a conflict in a transaction, end that when they fail. */
  private async executeAmply(): Promise<Outcome> {
    const outcome = await this.execute(AMPLE_QUOTA_BYTES, REFERENCE_LIMIT_US);
    const { record, tookUs } = outcome;
    const isOwnError = record.ending === 'failed' && record.session === 'transaction ended';
    this.steps.push({ ...record, result: 'reference', ...(isOwnError && { session: 'usable' }) });
    this.limitUs = limitUnderPressureUs(tookUs);
    return outcome;
  }

  private async readReference(): Promise<Expected | undefined> {
    const { result } = await this.executeAmply();
    return result && { result, contents: [] };
  }

  /** Twice, because each attempt takes new values of AUTO_INCREMENT and of sequences. */
  private async rehearse(): Promise<Expected | undefined> {
    const { session, statement } = this;
    if (!statement.canRehearse || statement.determined === 'nothing') return undefined;
    const attempt = async (): Promise<Expected | undefined> => {
      await session.execute('BEGIN');
      const { result } = await this.executeAmply();
      if (this.isSessionLost) return undefined;
      const contents = result && (await this.readContents());
      await session.execute('ROLLBACK');
      return result && contents && { result, contents };
    };
    const first = await attempt();
    const second = first && (await attempt());
    return second &&
      this.agrees(second.result, first) &&
      differing(second.contents, first.contents) < 0
      ? first
      : undefined;
  }

  private agrees(result: ResultDigest, expected: Expected): boolean {
    if (this.statement.determined === 'rows') return areEqual(result, expected.result);
    return result.rows === expected.result.rows;
  }

  private async compared(
    record: ExecutionRecord,
    result: ResultDigest,
    expected: Expected | undefined,
  ): Promise<ClimbStep> {
    const { determined, isWrite } = this.statement;
    if (expected === undefined || determined === 'nothing' || record.session !== 'usable')
      return record;
    const counts = { ...record, rows: result.rows, referenceRows: expected.result.rows };
    const table =
      determined === 'rows' ? differing(await this.readContents(), expected.contents) : -1;
    if (table >= 0) return { ...counts, result: 'different', contentsSql: this.contentsSql(table) };
    if (this.agrees(result, expected)) return { ...counts, result: 'same' };
    // A result that also varies without pressure is not known to be wrong because of it.
    for (let again = 0; !isWrite && again < 2; again++) {
      const other = (await this.executeAmply()).result;
      if (other === undefined || !this.agrees(other, expected)) return record;
    }
    return { ...counts, result: 'different' };
  }

  /**
   * Scripts test errors too, so a write may fail by itself. It is no wrong error unless it is known
   * to succeed with ample memory, and has the code of an internal error.
   */
  private explained(record: ExecutionRecord, expected: Expected | undefined): ClimbStep {
    const { isWrite, determined } = this.statement;
    if (!isWrite && determined !== 'nothing') return record;
    const isInternal = codeOf(record.error ?? '') === ER.UNKNOWN_ERROR;
    if (isWrite && isInternal && expected !== undefined) return record;
    const hasEnded = record.session === 'transaction ended';
    return { ...record, result: 'reference', ...(hasEnded && { session: 'usable' }) };
  }

  private async changeSince(
    before: Contents,
    { session }: ExecutionRecord,
  ): Promise<Partial<ClimbStep>> {
    if (session !== 'usable' || before.length === 0) return {};
    const table = differing(await this.readContents(), before);
    return table < 0
      ? { contents: 'unchanged' }
      : { contents: 'changed', contentsSql: this.contentsSql(table) };
  }

  private contentsSql(table: number): string {
    return `SELECT * FROM ${quotedName(this.statement.tables[table] ?? '')}`;
  }

  /** A table of another database cannot be read by its name, and contradicts nothing. */
  private async readContents(): Promise<Contents> {
    const contents: (ResultDigest | undefined)[] = [];
    for (const table of this.statement.tables.keys())
      contents.push(
        await this.session.digest(this.contentsSql(table), 'text', 0).catch(ignoreFailure),
      );
    return contents;
  }
}

function* withNext<T>(items: Iterable<T>): Generator<[item: T, next?: T]> {
  let previous: [T] | undefined;
  for (const item of items) {
    if (previous) yield [...previous, item];
    previous = [item];
  }
  if (previous) yield previous;
}

/** The first table that differs; negative if none does. */
function differing(contents: Contents, other: Contents): number {
  return contents.findIndex((digest, at) => !areEqual(digest, other[at]));
}

/**
 * The step between two quotas is random, so that two runs try different ones.
 *
 * @param growthOf gives the range of the next step, in percent
 */
export function* risingQuotas(
  choices: Choices,
  growthOf: () => readonly [least: number, most: number],
): Generator<number> {
  yield 1;
  for (let bytes = SECOND_QUOTA_BYTES; bytes < AMPLE_QUOTA_BYTES; ) {
    yield bytes;
    bytes += Math.ceil((bytes * choices.between(...growthOf())) / 100);
  }
  yield AMPLE_QUOTA_BYTES;
}
