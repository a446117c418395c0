import { ER } from '../../base/error-codes.ts';
import { SqlError } from '../shared/errors.ts';
import { quoted } from '../shared/quoted.ts';
import type { ByteReader } from './byte-reader.ts';
import type { WireConnection } from './connection.ts';
import { MAX_PREPARED, PreparedStatement } from './prepared.ts';
import {
  columnsOf,
  NOTHING,
  PARAMETER,
  type WireColumn,
  writeColumn,
  writeEnd,
} from './responses.ts';
import { writeBinaryRow, writeTextRow } from './rows.ts';

/** Executes one command, whose arguments are still in the reader. */
type Command = (ctx: WireConnection, reader: ByteReader) => void;

const query: Command = (ctx, reader) => {
  const text = { sql: reader.rest(), params: [], single: !ctx.multiStatements };
  ctx.run(text, (reply) => ctx.sendResults(reply, writeTextRow));
};

/** Runs an internal statement, and reports only success or failure. */
function runSilently(ctx: WireConnection, sql: string): void {
  ctx.run(sql, ({ failure }) => (failure === undefined ? ctx.ok() : ctx.fail(failure)));
}

function endList(ctx: WireConnection): void {
  ctx.packet((out) => writeEnd(out, NOTHING, ctx.status(), ctx.withoutEof));
}

/** COM_FIELD_LIST: the columns of a table, with their defaults left out. */
const fieldList: Command = (ctx, reader) => {
  const sql = `SELECT * FROM ${quoted(reader.zeroEnded())} LIMIT 0`;
  ctx.run(sql, ({ results: [result], failure }) => {
    if (failure !== undefined || result === undefined) return ctx.fail(failure ?? noResponse());
    for (const column of columnsOf(result)) {
      ctx.packet((out) => {
        writeColumn(out, column);
        out.lenencNull();
      });
    }
    endList(ctx);
    ctx.finish();
  });
};

const noResponse = (): SqlError => new SqlError(ER.UNKNOWN_ERROR, 'no response');

const prepare: Command = (ctx, reader) => {
  const sql = reader.rest();
  if (ctx.statements.size >= MAX_PREPARED)
    return ctx.fail(new SqlError(ER.MAX_PREPARED_STMT_COUNT_REACHED, TOO_MANY_STATEMENTS));
  const done = ctx.onReply((reply) => {
    if (reply.kind === 'results') return ctx.fail(reply.failure ?? noResponse());
    const { parameterCount, columns, types } = reply.prepared;
    const id = ctx.statements.add(new PreparedStatement(sql, parameterCount));
    ctx.packet((out) => {
      out.u8(0);
      out.u32(id);
      out.u16(columns.length);
      out.u16(parameterCount);
      out.u8(0);
      out.u16(0);
    });
    definitions(ctx, new Array(parameterCount).fill(PARAMETER));
    definitions(ctx, columnsOf({ columns, types, rows: [] }));
    ctx.finish();
  });
  ctx.backend.prepare(sql, done);
};

const TOO_MANY_STATEMENTS =
  "Can't create more than max_prepared_stmt_count statements (current value: 16382)";

/** Definitions of a prepared statement's parameters or columns. */
function definitions(ctx: WireConnection, columns: readonly WireColumn[]): void {
  if (columns.length === 0) return;
  for (const column of columns) ctx.packet((out) => writeColumn(out, column));
  if (!ctx.withoutEof) endList(ctx);
}

/**
 * After the statement id: the cursor flags (cursors are never opened) and the iteration count, 1.
 */
const EXECUTE_FIXED = 5;

const execute: Command = (ctx, reader) => {
  const id = reader.u32();
  const statement = ctx.statements.get(id);
  if (statement === undefined) return ctx.fail(unknownStatement(id, 'mysqld_stmt_execute'));
  reader.skip(EXECUTE_FIXED);
  const text = { sql: statement.sql, params: statement.readParameters(reader), single: true };
  ctx.run(text, (reply) => ctx.sendResults(reply, writeBinaryRow));
};

/** COM_STMT_SEND_LONG_DATA has no response, even if the statement does not exist. */
const sendLongData: Command = (ctx, reader) => {
  const statement = ctx.statements.get(reader.u32());
  const parameter = reader.u16();
  statement?.append(parameter, reader.raw(reader.left));
  ctx.finish();
};

const resetStatement: Command = (ctx, reader) => {
  const id = reader.u32();
  const statement = ctx.statements.get(id);
  statement?.reset();
  if (statement === undefined) ctx.fail(unknownStatement(id, 'mysqld_stmt_reset'));
  else ctx.ok();
};

const closeStatement: Command = (ctx, reader) => {
  ctx.statements.delete(reader.u32());
  ctx.finish();
};

const statistics: Command = (ctx) => {
  ctx.packet((out) => out.text(ctx.options.statistics()));
  ctx.finish();
};

/**
 * COM_STMT_FETCH: a server may return every result in full instead of opening a cursor, as this one
 * does.
 */
const fetchRows: Command = (ctx, reader) => {
  const id = reader.u32();
  const known = ctx.statements.get(id) !== undefined;
  if (known)
    ctx.fail(new SqlError(ER.STMT_HAS_NO_OPEN_CURSOR, `The statement (${id}) has no open cursor.`));
  else ctx.fail(unknownStatement(id, 'mysqld_stmt_fetch'));
};

const setOption: Command = (ctx, reader) => {
  const option = reader.u16();
  if (option > 1) return ctx.fail(unknownCommand());
  ctx.multiStatements = option === 0;
  endList(ctx);
  ctx.finish();
};

const resetConnection: Command = (ctx) => {
  ctx.statements.clear();
  ctx.backend.reset(ctx.onReply(() => ctx.ok()));
};

/** The commands by their first byte. Source: MySQL's `enum_server_command`. */
export const COMMANDS: ReadonlyMap<number, Command> = new Map<number, Command>([
  [0x01, (ctx) => ctx.close()],
  [0x02, (ctx, reader) => runSilently(ctx, `USE ${quoted(reader.rest())}`)],
  [0x03, query],
  [0x04, fieldList],
  [0x09, statistics],
  [0x0c, (ctx, reader) => runSilently(ctx, `KILL ${reader.u32()}`)],
  [0x0e, (ctx) => ctx.ok()],
  [0x11, (ctx, reader) => ctx.changeUser(reader)],
  [0x16, prepare],
  [0x17, execute],
  [0x18, sendLongData],
  [0x19, closeStatement],
  [0x1a, resetStatement],
  [0x1b, setOption],
  [0x1c, fetchRows],
  [0x1f, resetConnection],
]);

/** The response to any other command. */
export function unknownCommand(): SqlError {
  return new SqlError(ER.UNKNOWN_COM_ERROR, 'Unknown command');
}

function unknownStatement(id: number, where: string): SqlError {
  return new SqlError(
    ER.UNKNOWN_STMT_HANDLER,
    `Unknown prepared statement handler (${id}) given to ${where}`,
  );
}
