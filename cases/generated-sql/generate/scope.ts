import type { Dialect } from '../../../cluster/shared/session.ts';
import type { Choices } from '../../shared/choices.ts';
import { constant, type ModelExpression } from '../model/expression.ts';
import { columnsOf, type FromItem, type Relation, tableRelation } from '../model/select.ts';
import type { Table } from '../model/tables.ts';
import type { Kind } from '../model/values.ts';
import { randomValue } from './schema.ts';

/** The state of the generator within one statement. */
export class StatementState {
  private slots = 0;

  constructor(
    readonly choices: Choices,
    /** The tables that it may read. */
    readonly tables: readonly Table[],
    /** Roughly the number of distinct values in a column. */
    readonly spread: number,
    readonly dialect: Dialect,
    /** Whether its conditions may compare rows, as in `(a, b) < (1, 2)`. */
    readonly comparesRows = false,
  ) {}

  /** Gives a relation an alias; by default, a random table. */
  source(relation: Relation = tableRelation(this.choices.pick(this.tables))): FromItem {
    const slot = this.slots++;
    return { relation, slot, alias: `x${slot}` };
  }

  scope(sources: readonly FromItem[]): ColumnScope {
    return new ColumnScope(this, sources, sources.flatMap(columnsOf));
  }
}

/** The columns that an expression may use. There is at least one. */
export class ColumnScope {
  readonly choices: Choices;

  constructor(
    readonly statement: StatementState,
    readonly sources: readonly FromItem[],
    readonly columns: readonly ModelExpression[],
  ) {
    this.choices = statement.choices;
  }

  /** A random column of one of the kinds, if there is one. */
  find(...kinds: readonly Kind[]): ModelExpression | undefined {
    return this.choices.pick(this.columns.filter(({ kind }) => kinds.includes(kind)));
  }

  column(): ModelExpression {
    return this.choices.pick(this.columns);
  }

  literal(kind: Kind): ModelExpression {
    return constant(kind, randomValue(this.choices, kind, this.statement.spread));
  }

  /** A column of the kind, or a literal. */
  operand(kind: Kind): ModelExpression {
    return (this.choices.oneIn(2) ? this.find(kind) : undefined) ?? this.literal(kind);
  }
}
