import { ER } from '../../../base/error-codes.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import type { QueryResult } from '../../shared/session.ts';
import type { Wait } from '../../sim/index.ts';
import { checkTables } from '../ddl/admin-check.ts';
import { runDdl } from '../ddl/ddl.ts';
import { splitTable } from '../ddl/split-table.ts';
import { existing } from '../ddl/table-context.ts';
import { eachChunk } from '../ddl/table-rows.ts';
import { GroupTable } from '../executor/aggregate/group-table.ts';
import { okResult } from '../ok-result.ts';
import { inOwnTransaction } from '../own-transaction.ts';
import { TEXT } from '../schema/catalog-type.ts';
import type { BoundStatement, StatementSession } from '../session/statement-session.ts';
import { configRefusal } from '../settings/configuration.ts';
import { applySettings } from '../settings/set-statement.ts';
import { showRows } from '../show/index.ts';
import type { AnalyzeTable, SchemaStatement } from '../sql/index.ts';

const LOCKS_ARE_OFF =
  'is not supported. To enable this experimental feature, ' +
  "set 'enable-table-lock' in the configuration file.";

/** The FLUSH targets that are accepted; all are no-ops here. */
const FLUSHED: readonly string[] = ['PRIVILEGES', 'STATUS', 'TABLES'];

/** Runs a statement that has no plan, other than BEGIN and COMMIT. */
export function* runUnplanned(session: StatementSession, bound: BoundStatement): Wait<QueryResult> {
  const { statement } = bound;
  switch (statement.kind) {
    case 'rollback':
      session.txn.rollback();
      return okResult();
    case 'savepoint':
      yield* session.txn.savepoint(statement);
      return okResult();
    case 'set-variables':
    case 'set-names':
    case 'set-transaction':
      yield* applySettings(session, statement, bound);
      return { ...okResult(), warnings: session.warnings.length };
    case 'show':
      return yield* showRows(session, statement, bound);
    case 'use':
      session.schema.nameOf(statement.database);
      session.database = statement.database;
      return okResult();
    case 'admin-check-table':
      yield* checkTables(session, statement.tables);
      return okResult();
    case 'prepare':
      session.prepared.prepare(statement);
      return okResult();
    case 'execute': {
      const { text, params } = session.prepared.bind(statement);
      return yield* session.executeText(text, params);
    }
    case 'deallocate':
      session.prepared.remove(statement);
      return okResult();
    case 'split-table':
      return yield* splitTable(session, statement, bound);
    case 'analyze-table':
      yield* analyzeTables(session, statement);
      return okResult();
    case 'kill': {
      const id = yield* session.evaluate(statement.connection, bound);
      session.node.sessions.get(Number(id))?.kill(statement.target);
      return okResult();
    }
    case 'explain-connection': {
      const id = Number(yield* session.evaluate(statement.connection, bound));
      const other = session.node.sessions.get(id);
      if (other === undefined) throw new SqlError(ER.NO_SUCH_THREAD, `Unknown thread id: ${id}`);
      return other.explainLast(statement.format);
    }
    case 'set-config':
      throw configRefusal(statement);
    case 'lock-tables': {
      const message = `${statement.tables.length === 0 ? 'UNLOCK' : 'LOCK'} TABLES ${LOCKS_ARE_OFF}`;
      session.warnings.push({ level: 'Warning', code: ER.NOT_SUPPORTED_YET, message });
      return { ...okResult(), warnings: session.warnings.length };
    }
    case 'flush':
      if (FLUSHED.includes(statement.subject)) return okResult();
      throw notSimulated(`FLUSH ${statement.subject}`);
    default:
      yield* session.txn.commit();
      yield* runDdl(session, statement as SchemaStatement);
      return { ...okResult(), warnings: session.warnings.length };
  }
}

/**
 * ANALYZE TABLE: counts rows, and distinct values exactly where TiDB estimates them. From v8.3 TiDB
 * analyzes only indexed columns and predicate columns; predicate columns are not recorded here.
 * Throws 1046, 1146.
 */
function* analyzeTables(session: StatementSession, statement: AnalyzeTable): Wait<void> {
  const { storage, process, shared } = session.node.parts;
  for (const table of statement.tables.map((name) => existing(session, name))) {
    const name = 'tidb_analyze_column_options';
    const option = shared.globals.variables.has(name) ? shared.globals.get(name) : 'ALL';
    const all = statement.allColumns || option.toUpperCase() === 'ALL';
    const keys = [...table.handle, ...table.indexes.flatMap(({ columns }) => columns)];
    // Values are counted as they are stored, whatever their collation.
    const values = table.columns.map(({ offset }) =>
      all || keys.includes(offset) ? new GroupTable([TEXT]) : undefined,
    );
    let rows = 0;
    yield* inOwnTransaction(storage, (txn) =>
      eachChunk(txn, table.records, table.position, ({ columns, length }) => {
        for (const [i, each] of columns.entries()) values[i]?.assign([each], length);
        rows += length;
      }),
    );
    const distinct = values.map((groups) => groups?.count);
    shared.statistics.set(table.id, { rows, distinct, atUs: process.wallUs() });
  }
  shared.schema.statisticsChanged();
}
