import { Socket } from 'node:net';
import {
  type Connection,
  type ConnectionOptions,
  createConnection,
  type FieldPacket,
  type QueryError,
  type ResultSetHeader,
} from 'mysql2';
import type { ResultDigest } from '../../cases/shared/pressure/result-digest.ts';
import type { Protocol } from '../../checker/contract/scenario.ts';
import { NO_RESPONSE } from '../../checker/errors/symptoms.ts';
import { type Datum, type Parameter, toInt } from '../../cluster/shared/datum.ts';
import { ConnectionLost, SqlError } from '../../cluster/shared/errors.ts';
import type { QueryResult, Session } from '../../cluster/shared/session.ts';
import { parseDecimal } from '../../cluster/tidb/language.ts';
import { bound } from './parameters.ts';
import { RawCommands, STATUS } from './raw-commands.ts';
import { startTimeout } from './timeout.ts';

export interface SessionOptions extends ConnectionOptions {
  /** In milliseconds; 0: no limit, and no timer. */
  readonly connectTimeout: number;
  /** In milliseconds; absent: no limit. */
  readonly statementTimeout?: number;
}

/** Receives a result row by row. Values are the bytes of the text protocol. */
export interface RowSink {
  columns(fields: readonly FieldPacket[]): void;
  row(values: readonly (Buffer | null)[]): void;
}

/** mysql2 allocates its cache of prepared statements in advance, by default 0.5 MB of it. */
const CONNECTION_DEFAULTS = { multipleStatements: true, maxPreparedStatements: 128 };

/** A mysql2 connection as a session of a case. */
export class MysqlSession implements Session {
  readonly id: number;
  /** By the latest OK packet; undefined after an error, which may have ended the transaction. */
  isInTransaction: boolean | undefined = false;
  private isClosed = false;
  /** Rejects the statement in flight. */
  private abandon: (error: Error) => void = () => {};

  private constructor(
    private readonly connection: Connection,
    /** The server may still execute a statement that has timed out. */
    private readonly timeout: number | undefined,
  ) {
    this.id = connection.threadId;
  }

  /**
   * Resolves after the handshake. Rejects with `ConnectionLost` if the server is unreachable, and
   * with a `SqlError` if it refuses the client.
   */
  static open({ statementTimeout, ...options }: SessionOptions): Promise<MysqlSession> {
    return new Promise((resolve, reject) => {
      const connection = createConnection({
        ...CONNECTION_DEFAULTS,
        ...options,
        connectTimeout: 0,
      });
      acceptAnySequenceId(connection);
      const fail = (error: Error): void => {
        cancelTimeout?.();
        destroy(connection);
        const failure = failureOf(error as QueryError);
        if (failure instanceof SqlError) reject(failure);
        else reject(new ConnectionLost(`cannot connect: ${error.message}`));
      };
      const timeOut = (): void => fail(new Error('connect ETIMEDOUT'));
      const { connectTimeout } = options;
      const cancelTimeout = connectTimeout ? startTimeout(connectTimeout, timeOut) : undefined;
      connection.on('connect', () => {
        cancelTimeout?.();
        resolve(new MysqlSession(connection, statementTimeout));
      });
      // Later errors reach the statement in flight; without a listener they would end the process.
      connection.on('error', fail);
    });
  }

  /** With parameters, even none, it is a prepared statement that the connection keeps. */
  execute(sql: string, params?: readonly Parameter[]): Promise<QueryResult> {
    return this.executeWithin(sql, this.timeout, params);
  }

  /** @param timeoutMs undefined: no limit */
  executeWithin(
    sql: string,
    timeoutMs: number | undefined,
    params?: readonly Parameter[],
  ): Promise<QueryResult> {
    if (this.isClosed) return Promise.reject(new ConnectionLost('MySQL server has gone away'));
    return new Promise((resolve, reject) => {
      this.abandon = reject;
      const timeOut = (): void => {
        reject(new ConnectionLost(NO_RESPONSE));
        this.close();
      };
      const cancelTimeout = timeoutMs
        ? startTimeout(timeoutMs, timeOut, { ref: false })
        : undefined;
      const options = { sql, rowsAsArray: true, typeCast };
      const onResponse = (
        error: QueryError | null,
        result: unknown,
        fields: FieldPacket[],
      ): void => {
        cancelTimeout?.();
        const status = (result as Partial<ResultSetHeader> | undefined)?.serverStatus;
        if (error !== null) this.isInTransaction = undefined;
        else if (status !== undefined)
          this.isInTransaction = (status & STATUS.IN_TRANSACTION) !== 0;
        if (error === null) {
          resolve(resultOf(result, fields));
          return;
        }
        const failure = failureOf(error);
        if (failure instanceof ConnectionLost) this.close();
        reject(failure);
      };
      if (params === undefined) this.connection.query(options, onResponse);
      else this.connection.execute({ ...options, ...EXACT_BINARY }, params.map(bound), onResponse);
    });
  }

  /** Like `execute`, but it retains no row and has no time limit. */
  stream(sql: string, sink?: RowSink): Promise<void> {
    if (this.isClosed) return Promise.reject(new ConnectionLost('MySQL server has gone away'));
    return new Promise((resolve, reject) => {
      // Without a callback, mysql2 reports a lost connection only to the connection's listeners.
      const fail = (error: QueryError): void => {
        const failure = failureOf(error);
        reject(failure);
        if (failure instanceof ConnectionLost) this.close();
      };
      this.abandon = reject;
      this.connection.once('error', fail);
      this.connection
        .query({ sql, rowsAsArray: true, typeCast: false })
        .on('fields', (fields: unknown) => Array.isArray(fields) && sink?.columns(fields))
        .on('result', (row: unknown) => Array.isArray(row) && sink?.row(row))
        .on('error', fail)
        .on('end', () => {
          this.connection.off('error', fail);
          resolve();
        });
    });
  }

  /** Like `stream`, for a result of which only a digest is needed. */
  digest(sql: string, protocol: Protocol, stallMs: number): Promise<ResultDigest> {
    return this.raw((commands) => commands.digest(sql, protocol, stallMs));
  }

  /** Resolves to whether a transaction is open. */
  async ping(): Promise<boolean> {
    this.isInTransaction =
      ((await this.raw((commands) => commands.ping())) & STATUS.IN_TRANSACTION) !== 0;
    return this.isInTransaction;
  }

  private raw<T>(send: (commands: RawCommands) => Promise<T>): Promise<T> {
    if (this.isClosed) return Promise.reject(new ConnectionLost('MySQL server has gone away'));
    return new Promise((resolve, reject) => {
      this.abandon = reject;
      send(new RawCommands(this.connection)).then(resolve, reject);
    });
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    destroy(this.connection);
    this.abandon(new ConnectionLost());
  }
}

interface PacketReader {
  sequenceId: number;
  handlePacket(packet?: { readonly sequenceId: number }): void;
}

/** mysql2 accepts such a packet too, but prints a warning that no option turns off. */
function acceptAnySequenceId(connection: Connection): void {
  const reader = connection as unknown as PacketReader;
  const handlePacket = reader.handlePacket.bind(reader);
  reader.handlePacket = (packet) => {
    if (packet) reader.sequenceId = packet.sequenceId;
    handlePacket(packet);
  };
}

/** mysql2 only half-closes, so the socket of a paused server would keep this process alive. */
function destroy(connection: Connection): void {
  connection.destroy();
  const { stream } = connection as unknown as { stream: unknown };
  if (stream instanceof Socket) stream.destroy();
}

function failureOf(error: QueryError & { readonly sqlMessage?: string }): Error {
  const { errno, sqlState, sqlMessage } = error;
  const isServerError = errno !== undefined && errno > 0 && sqlMessage !== undefined;
  return isServerError ? new SqlError(errno, sqlMessage, sqlState) : new ConnectionLost();
}

const INTEGERS = ['TINY', 'SHORT', 'INT24', 'LONG', 'LONGLONG', 'YEAR'];

const BINARY_TYPES = [...INTEGERS, 'FLOAT', 'DOUBLE', 'DATE', 'TIME', 'DATETIME', 'TIMESTAMP'];

interface Field {
  readonly type: string;
  string(): string | null;
  buffer(): Buffer | null;
}

/** Decodes a value of the text protocol without loss of precision. */
function typeCast(field: Field): Datum {
  // JSON is always UTF-8. mysql2 would print a warning for each value that `string` decodes.
  const text = field.type === 'JSON' ? (field.buffer()?.toString() ?? null) : field.string();
  if (text === null) return null;
  if (INTEGERS.includes(field.type)) return toInt(BigInt(text));
  if (field.type === 'NEWDECIMAL') return parseDecimal(text);
  return field.type === 'DOUBLE' ? { kind: 'real', value: Number(text) } : text;
}

/** The same for the binary protocol, whose numbers are no text. */
const EXACT_BINARY = {
  supportBigNumbers: true,
  dateStrings: true,
  typeCast(field: Field, decode: () => unknown): Datum {
    if (!BINARY_TYPES.includes(field.type)) return typeCast(field);
    const value = decode();
    return typeCast({ ...field, string: () => (value === null ? null : String(value)) });
  },
};

/** The result of the last statement of a multi-statement query. */
function resultOf(result: unknown, fields: FieldPacket[]): QueryResult {
  const hasSeveral =
    Array.isArray(fields) && fields.some((one) => one === undefined || Array.isArray(one));
  const last = hasSeveral ? (result as unknown[]).at(-1) : result;
  const columns = (hasSeveral ? fields.at(-1) : fields) as FieldPacket[] | undefined;
  if (columns === undefined) {
    const { affectedRows, insertId, warningStatus: warnings } = last as ResultSetHeader;
    return { columns: [], rows: [], affectedRows, lastInsertId: insertId, warnings };
  }
  const names = columns.map(({ name }) => name);
  const rows = last as Datum[][];
  return { columns: names, rows, affectedRows: 0, lastInsertId: 0, warnings: 0 };
}
