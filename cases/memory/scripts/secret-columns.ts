/**
 * Keeps passwords and keys out of the script of a finding. The server says which columns a table
 * has, however they came about, and which values they hold, however those were written.
 */
import { kindOf } from '../../../base/sql-text/kind.ts';
import { SECRET_NAME, SecretMasks } from '../../../base/sql-text/secrets.ts';
import { namesOf, tablesOf } from '../../../base/sql-text/tables.ts';
import { codeTokensOf, quotedName, quotedString } from '../../../base/sql-text/tokens.ts';
import type { QueryResult } from '../../../cluster/shared/session.ts';
import { ignoreFailure } from '../../shared/responses.ts';

/** A column such as `has_password ENUM('y', 'n')` would not take a mask. */
const TEXT_TYPE = /(?:char|binary|text|blob)$/i;

const ANY_DATABASE =
  "LOWER(table_schema) NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema', 'metrics_schema')";

interface Column {
  /** With its database, and quoted. */
  readonly table: string;
  readonly name: string;
  readonly isSecret: boolean;
}

export class SecretColumns {
  private readonly masks = new SecretMasks();
  /** The tables that were looked up since the latest DDL. */
  private readonly schema = new Map<string, ReadonlyMap<string, boolean>>();
  /** Until a definition has such a name, the server need not be asked. */
  private mayExist = false;

  /** @param databases a condition on `table_schema` */
  constructor(
    private readonly query: (sql: string) => Promise<QueryResult>,
    private readonly databases = ANY_DATABASE,
  ) {}

  /**
   * Call this before each statement, which may overwrite a secret, or leave a server that no longer
   * responds.
   */
  async note(sql: string): Promise<void> {
    if (kindOf(sql) === 'schema') {
      this.schema.clear();
      this.mayExist ||= [...namesOf(codeTokensOf(sql))].some((name) => SECRET_NAME.test(name));
    } else if (this.mayExist) {
      const tokens = codeTokensOf(sql);
      for (const table of tablesOf(tokens).filter((name) => !this.schema.has(name))) {
        const columns = await this.columnsWhere(`LOWER(table_name) = ${quotedString(table)}`);
        if (columns.length > 0)
          this.schema.set(table, new Map(columns.map(({ name, isSecret }) => [name, isSecret])));
      }
      this.masks.learn(tokens, this.schema);
    }
  }

  /** Adds the values that the secret columns hold now. */
  async readValues(): Promise<void> {
    if (!this.mayExist) return;
    for (const { table, name, isSecret } of await this.columnsWhere('TRUE')) {
      if (!isSecret) continue;
      const rows = await this.rowsOf(`SELECT CAST(${quotedName(name)} AS CHAR) FROM ${table}`);
      for (const [value] of rows) if (typeof value === 'string') this.masks.add(value);
    }
  }

  readonly mask = (sql: string): string => this.masks.mask(sql);

  /** The default of a secret column is a secret too. */
  private async columnsWhere(condition: string): Promise<Column[]> {
    const rows = await this.rowsOf(
      'SELECT table_schema, table_name, LOWER(column_name), data_type, column_default ' +
        `FROM information_schema.columns WHERE ${this.databases} AND ${condition} ` +
        'ORDER BY table_schema, table_name, ordinal_position',
    );
    return rows.map(([database, table, name, type, byDefault]) => {
      const isSecret = SECRET_NAME.test(String(name)) && TEXT_TYPE.test(String(type));
      if (isSecret && typeof byDefault === 'string') this.masks.add(byDefault);
      const qualified = `${quotedName(String(database))}.${quotedName(String(table))}`;
      return { table: qualified, name: String(name), isSecret };
    });
  }

  private async rowsOf(sql: string): Promise<QueryResult['rows']> {
    return (await this.query(sql).catch(ignoreFailure))?.rows ?? [];
  }
}
