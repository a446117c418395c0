import { replaceLexemes } from '../../../base/sql-text/lexer.ts';
import { createdTable } from '../../../base/sql-text/tables.ts';
import { quotedName } from '../../../base/sql-text/tokens.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import type { PressureSession, ServerAccess } from '../server-access.ts';
import { AMPLE_QUOTA_BYTES, quotaSql } from './ample-quota.ts';

const SYSTEM_DATABASE = /^(?:mysql|sys|(?:information|performance|metrics|workload)_schema)$/i;

/** Every server has this database, and bug reports use it. The simulation's sessions begin in it. */
const TEST_DATABASE = 'test';

/** Keeps a server in the state that a scenario starts from: its settings and its tables. */
export class ScenarioTables {
  private settings = '';
  private setup: string | undefined = undefined;
  private names: ReadonlySet<string> = new Set();
  private suffix = '';
  /** The tables that can be dropped without waiting for a hung statement. */
  private droppable: string[] = [];

  constructor(private readonly server: ServerAccess) {}

  async prepare({
    setup,
    server: settings = {},
    isScript,
  }: Pick<Scenario, 'setup' | 'server' | 'isScript'>): Promise<void> {
    if (this.settings !== JSON.stringify(settings)) {
      if (await this.server.configure?.(settings)) this.abandon();
      this.settings = JSON.stringify(settings);
    }
    if (this.setup === setup.join()) return;
    await this.drop();
    await this.withSession(async (session) => {
      if (isScript) return this.runScript(session, setup);
      this.register(session, setup);
      const named = setup.map((sql) => this.named(sql));
      for (const sql of [quotaSql(AMPLE_QUOTA_BYTES), ...named]) await session.execute(sql);
    });
    this.setup = setup.join();
  }

  /** Its tables keep their names, because views and prepared statements refer to them. */
  private async runScript(session: PressureSession, setup: readonly string[]): Promise<void> {
    this.names = new Set();
    this.suffix = '';
    const [[own] = []] = (await session.execute('SELECT DATABASE()')).rows;
    const names = (await session.execute('SHOW DATABASES')).rows.map(([name]) => String(name));
    const isTestEmpty =
      names.includes(TEST_DATABASE) &&
      (await session.execute(`SHOW TABLES FROM ${TEST_DATABASE}`)).rows.length === 0;
    for (const name of names) {
      const isKept =
        name === TEST_DATABASE ? isTestEmpty : name === own || SYSTEM_DATABASE.test(name);
      if (!isKept) await session.execute(`DROP DATABASE ${quotedName(name)}`);
    }
    if (!isTestEmpty) await session.execute(`CREATE DATABASE ${TEST_DATABASE}`);
    // Unlike `execute`, this leaves a definition exactly as it is.
    for (const sql of [quotaSql(AMPLE_QUOTA_BYTES), ...setup]) await session.digest(sql, 'text', 0);
  }

  /** Names the tables that a session is about to create, and drops them later. */
  register(session: PressureSession, setup: readonly string[]): void {
    // An earlier run may have left tables that a hung statement still holds.
    this.suffix = `_w${session.id}`;
    this.names = new Set(setup.flatMap((sql) => createdTable(sql) ?? []));
    this.droppable = [...this.names].map((name) => this.named(name));
  }

  /** The text with the names that the tables have now. */
  named(sql: string): string {
    if (this.names.size === 0) return sql;
    const renamed = (word: string): string => (this.names.has(word) ? word + this.suffix : word);
    // Hints and quoted names refer to tables too.
    return replaceLexemes(sql, (lexeme, kind) => {
      if (kind === 'word') return renamed(lexeme);
      return kind === 'string' ? lexeme : lexeme.replaceAll(/[\p{L}\d_$]+/gu, renamed);
    });
  }

  /** The reverse of `named`. */
  unnamed(text: string): string {
    return text.replaceAll(this.suffix, '');
  }

  /** A statement hangs on the tables, so they can be read, but no longer dropped. */
  keep(): void {
    this.droppable = [];
  }

  /** The next scenario gets tables under new names, as when rows of these may still be locked. */
  abandon(): void {
    this.keep();
    this.forget();
  }

  /** The next scenario drops these tables and creates its own, even if they are the same. */
  forget(): void {
    this.setup = undefined;
  }

  /** The next scenario configures the server again, which restarts a real one of our own. */
  reset(): void {
    this.settings = '';
  }

  async drop(): Promise<void> {
    const tables = this.droppable.toReversed().join(', ');
    this.abandon();
    if (tables !== '')
      await this.withSession((session) => session.execute(`DROP TABLE IF EXISTS ${tables}`));
  }

  async withSession<T>(work: (session: PressureSession) => Promise<T>): Promise<T> {
    const session = await this.server.connect();
    try {
      return await work(session);
    } finally {
      session.close();
    }
  }
}
