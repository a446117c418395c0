import type { Counter, Mismatch, SqlValue } from '../../checker/generated-sql/records.ts';
import type { QueryResult, Session } from '../../cluster/shared/session.ts';
import {
  type MeasuredResult,
  type QueryPressure,
  queryUnderPressure,
} from '../shared/pressure/case-query.ts';
import { NAME_PREFIX } from './model/tables.ts';

/** Longer statements are shortened in the history. */
const SQL_RECORDED = 2000;

/** The server's response contradicts the model, or an equivalent query. */
export class MismatchFound extends Error {
  constructor(readonly mismatch: Mismatch) {
    super(mismatch.observed);
  }
}

/** A session on the tables of one round. It keeps the statements and counts the comparisons. */
export class Transcript {
  /** With the general table names, which a script uses. */
  readonly statements: string[] = [];
  readonly counts: Partial<Record<Counter, number>> = {};
  /** The combinations of an operator and an edge case whose results were right. */
  private readonly met = new Set<string>();

  constructor(
    readonly session: Session,
    private readonly prefix: string,
  ) {}

  /** The text with the table names of the round. */
  named(sql: string): string {
    return sql.replaceAll(NAME_PREFIX, this.prefix);
  }

  /** @param pressure only of a statement that is measured, or whose quota has been lowered */
  execute(sql: string, pressure?: QueryPressure): Promise<MeasuredResult> {
    this.statements.push(sql);
    if (pressure === undefined) return this.executeAside(sql);
    return queryUnderPressure(this.session, this.named(sql), pressure);
  }

  /** For a statement that a script does not need. */
  executeAside(sql: string): Promise<QueryResult> {
    return this.session.execute(this.named(sql));
  }

  count(counter: Counter): void {
    this.counts[counter] = (this.counts[counter] ?? 0) + 1;
  }

  meet(combinations: readonly string[]): void {
    for (const each of combinations) this.met.add(each);
  }

  /** The value of the operation in the history. */
  record(mismatch: Mismatch | undefined): SqlValue {
    const statements = this.statements.map((sql) =>
      this.named(sql.length > SQL_RECORDED ? `${sql.slice(0, SQL_RECORDED)}…` : sql),
    );
    const met = this.met.size > 0 && { met: [...this.met] };
    return { statements, counts: this.counts, ...met, ...(mismatch && { mismatch }) };
  }

  /** A mismatch in the response to the latest statement. */
  mismatch(found: Omit<Mismatch, 'sql'>, sql = this.statements.at(-1) ?? ''): MismatchFound {
    return new MismatchFound({ ...found, sql: this.named(sql) });
  }
}
