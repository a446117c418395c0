import type { StatementTraits } from './statement-traits.ts';

export interface PostponedStatement {
  readonly sql: string;
  readonly traits: StatementTraits;
}

/** The statements of a script that have run with ample memory, and still await their pressure. */
export class PostponedStatements {
  private readonly byTable = new Map<string, PostponedStatement[]>();

  /** @param table the one that it writes; empty if it can only wait for the end of the script */
  add(statement: PostponedStatement, table: string): void {
    const statements = this.byTable.get(table) ?? [];
    statements.push(statement);
    this.byTable.set(table, statements);
  }

  take(tables: readonly string[]): PostponedStatement[] {
    const statements = tables.flatMap((table) => this.byTable.get(table) ?? []);
    for (const table of tables) this.byTable.delete(table);
    return statements;
  }

  takeAll(): PostponedStatement[] {
    return this.take([...this.byTable.keys()]);
  }
}
