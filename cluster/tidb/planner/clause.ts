import { ER } from '../../../base/error-codes.ts';
import { SqlError } from '../../shared/errors.ts';
import type { ColumnReference } from '../sql/ast/ast.ts';

const DEFAULT_CLAUSE = 'field list';

/** An unknown column. The message names the innermost clause that contains it. */
export class NameError extends SqlError {
  private hasClause = false;

  /** Sets the clause in the message, unless it is already set. */
  setClause(clause: string): void {
    if (!this.hasClause) this.message = this.message.replace(DEFAULT_CLAUSE, clause);
    this.hasClause = true;
  }
}

export function unknownColumn({ schema, table, name }: ColumnReference): NameError {
  const qualifiedName = [schema, table, name].filter((part) => part !== undefined).join('.');
  return new NameError(
    ER.BAD_FIELD_ERROR,
    `Unknown column '${qualifiedName}' in '${DEFAULT_CLAUSE}'`,
  );
}

/** Error 1052. TiDB says "field list" for most clauses. */
export function ambiguousColumn(name: string, clause = DEFAULT_CLAUSE): SqlError {
  return new SqlError(ER.NON_UNIQ_ERROR, `Column '${name}' in ${clause} is ambiguous`);
}

/** Error 1105, for a subquery in ON that would need a join. */
export function subqueryInOn(): SqlError {
  return new SqlError(ER.UNKNOWN_ERROR, "ON condition doesn't support subqueries yet");
}

/** Runs `compile`, and attributes any unknown column error to this clause. */
export function inClause<T>(clause: string, compile: () => T): T {
  try {
    return compile();
  } catch (error) {
    if (error instanceof NameError) error.setClause(clause);
    throw error;
  }
}
