import { kindOf } from '../../../../base/sql-text/kind.ts';
import { definitionOf, namesOf } from '../../../../base/sql-text/tables.ts';
import { codeTokensOf } from '../../../../base/sql-text/tokens.ts';

/** A table whose writes are longer than this has no script. */
const MAX_CHARACTERS = 200_000;

interface Entry {
  readonly order: number;
  readonly statements: readonly string[];
}

/** The committed writes of a case's small tables, from which a script can rebuild them. */
export class TableJournal {
  private readonly tables = new Map<string, { entries: Entry[]; characters: number }>();
  private entries = 0;

  /** @param statements a committed transaction, or a single statement */
  add(statements: readonly string[]): void {
    const changes = statements.filter((sql) => ['write', 'schema'].includes(kindOf(sql)));
    const [first = ''] = changes;
    const {
      verb,
      object,
      names = [],
    } = (kindOf(first) === 'schema' && definitionOf(codeTokensOf(first))) || {};
    for (const name of object === 'table' ? names.map((one) => one.toLowerCase()) : []) {
      if (verb === 'drop') this.tables.delete(name);
      if (verb === 'create') this.tables.set(name, { entries: [], characters: 0 });
    }
    const entry = {
      order: this.entries++,
      statements: statements.filter((sql) => kindOf(sql) !== 'read'),
    };
    for (const name of this.namedIn(changes)) {
      const table = this.tables.get(name);
      if (table === undefined) continue;
      table.characters += changes.reduce((sum, { length }) => sum + length, 0);
      if (table.characters > MAX_CHARACTERS) table.entries = [];
      else table.entries.push(entry);
    }
  }

  /** The statements that rebuild the tables which these use; undefined if one is too large. */
  setupFor(statements: readonly string[]): string[] | undefined {
    const names = this.namedIn(statements);
    const entries = new Set<Entry>();
    // The set grows while it is visited, because a write may read other tables.
    for (const name of names) {
      const own = this.tables.get(name)?.entries ?? [];
      if (own.length === 0) return undefined;
      for (const entry of own) entries.add(entry);
      for (const other of this.namedIn(own.flatMap((entry) => entry.statements))) names.add(other);
    }
    return [...entries].sort((a, b) => a.order - b.order).flatMap((entry) => entry.statements);
  }

  private namedIn(statements: readonly string[]): Set<string> {
    return new Set(
      statements
        .flatMap((sql) => [...namesOf(codeTokensOf(sql))])
        .filter((name) => this.tables.has(name)),
    );
  }
}
