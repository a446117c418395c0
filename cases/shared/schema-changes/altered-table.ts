import { counted } from '../../../base/counted.ts';
import { ER } from '../../../base/error-codes.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { isInternalJobError, symptomsOfJobError } from '../../../checker/causes/job-errors.ts';
import { codeOf } from '../../../checker/errors/errors.ts';
import { isIndexMismatch } from '../../../checker/ledger/ledger-ops.ts';
import type { SchemaComparison, SchemaLog } from '../../../checker/schema-changes.ts';
import type { QueryResult } from '../../../cluster/shared/session.ts';
import type { CaseContext } from '../case.ts';
import { supports } from '../target-context.ts';
import { ADDED_DEFAULT, type AlterStep, clauseOf } from './changes.ts';
import { ExpectedDefinition, partsOfTable, type TableParts } from './definition.ts';

/** The table has the part that a statement adds, or lacks the one that it drops. */
const ALREADY_DONE: readonly number[] = [
  ER.DUP_KEYNAME,
  ER.DUP_FIELDNAME,
  ER.CANT_DROP_FIELD_OR_KEY,
];

/** How a statement has ended, after any number of attempts. */
export interface FinalResponse {
  readonly result?: QueryResult;
  readonly error?: string;
  /** Whether an attempt has ended with an unknown outcome. */
  readonly hasLostAttempt: boolean;
}

/** Repeats a statement until it has a result, or an error that no fault can cause. */
export type Persist = (sql: string, failsWith?: number) => Promise<FinalResponse>;

/** Whether a fault can have kept a node from loading the latest schema. */
export function mayLag(ctx: CaseContext): boolean {
  return supports(ctx, 'DDL jobs') && ctx.excuseFor?.('long wait', ctx.nowUs()) !== undefined;
}

/** Alters a table, and compares its definition, indexes and content with the expected. */
export class AlteredTable {
  /** Whether an attempt to alter it has ended with an unknown outcome. */
  hasLostAttempt = false;
  private isAltered = false;
  private expected: ExpectedDefinition | undefined = undefined;

  constructor(
    private readonly ctx: CaseContext,
    private readonly table: string,
    private readonly log: SchemaLog,
    private readonly persist: Persist,
  ) {}

  get hasMismatch(): boolean {
    return this.log.hasMismatch;
  }

  /**
   * Resolves to the error with which TiDB has refused the change or rolled it back, if it has.
   *
   * @param failsWith the code of an error that is required, and so counts as none
   */
  async alter(steps: readonly AlterStep[], failsWith?: number): Promise<string | undefined> {
    const { ctx, log } = this;
    const clause = clauseOf(steps);
    const sql = `ALTER TABLE ${this.table} ${clause}`;
    const fromUs = ctx.nowUs();
    log.statements++;
    this.isAltered = true;
    const ends = steps.map(([, ...part]) => this.expected?.begin(...part));
    const { error, hasLostAttempt } = await this.persist(sql, failsWith);
    this.hasLostAttempt ||= hasLostAttempt;
    if (error !== undefined && isInternalJobError(error)) {
      const isExplained = symptomsOfJobError(error).some((one) => ctx.excuseFor?.(one, fromUs));
      log.failed(ctx.nowUs(), sql, error, isExplained);
    }
    const isAlreadyDone = error !== undefined && ALREADY_DONE.includes(codeOf(error));
    const isApplied = error === undefined || (isAlreadyDone && hasLostAttempt);
    for (const end of ends) end?.({ isApplied, hasLostAttempt });
    await this.compareDefinition(clause);
    if (isApplied || codeOf(error) === failsWith) return undefined;
    if (isAlreadyDone) this.noteMismatch('definition', clause, error);
    // No other unique index has duplicates.
    if (codeOf(error) === ER.DUP_ENTRY || isIndexMismatch(error))
      this.noteMismatch('indexes', clause, error);
    return error;
  }

  /**
   * Resolves to the table's parts, unless they cannot be read. Those from before the first change
   * are the starting point of all comparisons.
   *
   * @param clause that of the change before it; absent before a change
   */
  async compareDefinition(clause = '…'): Promise<TableParts | undefined> {
    const { ctx, log } = this;
    for (;;) {
      const step = this.expected?.step ?? 0;
      const { result } = await this.persist(`SHOW CREATE TABLE ${this.table}`);
      const parts = partsOfTable(String(result?.rows[0]?.[1]));
      if (parts && !this.isAltered) this.expected = new ExpectedDefinition(parts);
      else if (parts && this.expected) {
        const difference = this.expected.differenceIn(parts, step);
        if (difference === undefined) log.agrees('definition');
        else if (mayLag(ctx)) {
          await ctx.sleepUs(SECOND_US);
          continue;
        } else this.noteMismatch('definition', clause, difference);
      } else log.skip('definition');
      return parts;
    }
  }

  /** Resolves to whether they are known to agree. */
  async compareIndexes(clause: string): Promise<boolean> {
    const { error } = await this.persist(`ADMIN CHECK TABLE ${this.table}`);
    if (error === undefined) this.log.agrees('indexes');
    else if (isIndexMismatch(error)) this.noteMismatch('indexes', clause, error);
    else this.log.skip('indexes');
    return error === undefined;
  }

  /** Resolves to whether they could be read. */
  async compareRows(
    clause: string,
    differenceIn: (rows: QueryResult['rows']) => string | undefined,
  ): Promise<boolean> {
    this.log.comparisons.add('rows');
    const { result } = await this.persist(`SELECT * FROM ${this.table} USE INDEX ()`);
    const difference = result && differenceIn(result.rows);
    if (difference !== undefined) this.noteMismatch('rows', clause, difference);
    else if (result) this.log.agrees('rows');
    else this.log.skip('rows');
    return result !== undefined;
  }

  /** The client compares, because the optimizer may assume that the column holds no NULL. */
  async compareColumn(clause: string, column: string): Promise<void> {
    this.log.comparisons.add('columns');
    const { result, error = '' } = await this.persist(
      `SELECT ${column}, COUNT(*) FROM ${this.table} GROUP BY ${column}`,
    );
    const wrong = result?.rows.find(([value]) => String(value) !== ADDED_DEFAULT);
    if (codeOf(error) === ER.BAD_FIELD_ERROR) this.noteMismatch('definition', clause, error);
    else if (result === undefined || result.rows.length === 0) this.log.skip('columns');
    else if (wrong === undefined) this.log.agrees('columns');
    else {
      const [value, rows] = wrong;
      this.noteMismatch('columns', clause, `${value ?? 'NULL'} in ${counted(Number(rows), 'row')}`);
    }
  }

  private noteMismatch(subject: SchemaComparison, clause: string, observed: string): void {
    const sql = `ALTER TABLE ${this.table} ${clause}`;
    this.log.differs(subject, this.ctx.nowUs(), sql, observed);
  }
}
