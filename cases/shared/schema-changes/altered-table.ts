import { counted } from '../../../base/counted.ts';
import { ER } from '../../../base/error-codes.ts';
import { SECOND_US } from '../../../base/time-units.ts';
import { isInternalJobError, symptomsOfJobError } from '../../../checker/causes/job-errors.ts';
import { codeOf } from '../../../checker/contract/errors.ts';
import { isIndexMismatch } from '../../../checker/ledger/ledger-ops.ts';
import type { SchemaComparisons, SchemaLog } from '../../../checker/schema-changes.ts';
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
    const { definition, indexes, columns, rows } = this.log;
    return [definition, indexes, columns, rows].some((comparisons) => comparisons?.mismatch);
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
      log.failures.push({ atUs: ctx.nowUs(), sql, observed: error, isExplained });
    }
    const isAlreadyDone = error !== undefined && ALREADY_DONE.includes(codeOf(error));
    const isApplied = error === undefined || (isAlreadyDone && hasLostAttempt);
    for (const end of ends) end?.({ isApplied, hasLostAttempt });
    await this.compareDefinition(clause);
    if (isApplied || codeOf(error) === failsWith) return undefined;
    if (isAlreadyDone) this.noteMismatch(log.definition, clause, error);
    // No other unique index has duplicates.
    if (codeOf(error) === ER.DUP_ENTRY || isIndexMismatch(error))
      this.noteMismatch(log.indexes, clause, error);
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
        if (difference === undefined) log.definition.examined++;
        else if (mayLag(ctx)) {
          await ctx.sleepUs(SECOND_US);
          continue;
        } else this.noteMismatch(log.definition, clause, difference);
      } else log.definition.skipped++;
      return parts;
    }
  }

  /** Resolves to whether they are known to agree. */
  async compareIndexes(clause: string): Promise<boolean> {
    const { indexes } = this.log;
    const { error } = await this.persist(`ADMIN CHECK TABLE ${this.table}`);
    if (error === undefined) indexes.examined++;
    else if (isIndexMismatch(error)) this.noteMismatch(indexes, clause, error);
    else indexes.skipped++;
    return error === undefined;
  }

  /** Resolves to whether they could be read. */
  async compareRows(
    clause: string,
    differenceIn: (rows: QueryResult['rows']) => string | undefined,
  ): Promise<boolean> {
    this.log.rows ??= { examined: 0, skipped: 0 };
    const { result } = await this.persist(`SELECT * FROM ${this.table} USE INDEX ()`);
    const difference = result && differenceIn(result.rows);
    if (difference !== undefined) this.noteMismatch(this.log.rows, clause, difference);
    else this.log.rows[result ? 'examined' : 'skipped']++;
    return result !== undefined;
  }

  /** The client compares, because the optimizer may assume that the column holds no NULL. */
  async compareColumn(clause: string, column: string): Promise<void> {
    this.log.columns ??= { examined: 0, skipped: 0 };
    const { columns } = this.log;
    const { result, error = '' } = await this.persist(
      `SELECT ${column}, COUNT(*) FROM ${this.table} GROUP BY ${column}`,
    );
    const wrong = result?.rows.find(([value]) => String(value) !== ADDED_DEFAULT);
    if (codeOf(error) === ER.BAD_FIELD_ERROR) this.noteMismatch(this.log.definition, clause, error);
    else if (result === undefined || result.rows.length === 0) columns.skipped++;
    else if (wrong === undefined) columns.examined++;
    else {
      const [value, rows] = wrong;
      this.noteMismatch(columns, clause, `${value ?? 'NULL'} in ${counted(Number(rows), 'row')}`);
    }
  }

  private noteMismatch(comparisons: SchemaComparisons, clause: string, observed: string): void {
    const sql = `ALTER TABLE ${this.table} ${clause}`;
    comparisons.examined++;
    comparisons.mismatch ??= { atUs: this.ctx.nowUs(), sql, observed };
  }
}
