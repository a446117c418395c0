/**
 * Commands of the MySQL protocol that mysql2 lacks: cursors, a client that stops reading, and the
 * status in the response to a ping. Rows are hashed as they arrive, and never decoded.
 */

import { crc32 } from 'node:zlib';
import type { Connection } from 'mysql2';
import { ResultDigest } from '../../cases/shared/pressure/result-digest.ts';
import type { Protocol } from '../../checker/contract/scenario.ts';
import {
  preparedForm,
  type StatementParameter,
  usesCursor,
} from '../../checker/contract/scenario-sql.ts';
import { ConnectionLost, SqlError } from '../../cluster/shared/errors.ts';

const COM = {
  QUERY: 0x03,
  PING: 0x0e,
  STMT_PREPARE: 0x16,
  STMT_EXECUTE: 0x17,
  STMT_SEND_LONG_DATA: 0x18,
  STMT_FETCH: 0x1c,
};
const HEADER = { OK: 0x00, EOF: 0xfe, ERROR: 0xff };
export const STATUS = { IN_TRANSACTION: 0x01, CURSOR_EXISTS: 0x40, LAST_ROW_SENT: 0x80 } as const;
const TYPE = { LONGLONG: 0x08, STRING: 0xfe };
const ROWS_PER_FETCH = 1000;
const LONG_DATA_BYTES = 2 ** 20;

interface Packet {
  readonly buffer: Buffer;
  readonly offset: number;
  readonly end: number;
}

/** The part of mysql2's connection on which its own commands are built. */
interface CommandQueue {
  sequenceId: number;
  write(bytes: Buffer): void;
  addCommand(command: { execute(packet?: Packet): boolean; onResult(): void }): void;
}

export class RawCommands {
  constructor(private readonly connection: Connection) {}

  /** Resolves to the status flags of the session. */
  async ping(): Promise<number> {
    const ok = await this.exchange(COM.PING, Buffer.alloc(0), () => true);
    return ok.readUInt16LE(afterInteger(ok, afterInteger(ok, 1)));
  }

  async digest(sql: string, protocol: Protocol, stallMs: number): Promise<ResultDigest> {
    const digest = new ResultDigest();
    const addRow = (payload: Buffer): boolean => {
      if (isEof(payload)) return true;
      if (digest.rows === 0 && stallMs > 0) this.stall(stallMs);
      digest.add(crc32(payload));
      return false;
    };
    if (protocol === 'text') {
      await this.exchange(COM.QUERY, Buffer.from(sql), resultReader(digest, addRow));
      return digest;
    }
    const { text, parameters } = preparedForm(sql);
    const id = await this.prepare(text);
    const flags = Buffer.from([Number(usesCursor(protocol))]);
    const execute = (isLast: (payload: Buffer) => boolean): Promise<Buffer> =>
      this.exchange(
        COM.STMT_EXECUTE,
        Buffer.concat([id, flags, uint32(1), ...bound(parameters)]),
        isLast,
        longData(id, parameters),
      );
    const fetchRows = (rows: number, isLast: (payload: Buffer) => boolean): Promise<Buffer> =>
      this.exchange(COM.STMT_FETCH, Buffer.concat([id, uint32(rows)]), isLast);
    if (protocol === 'reopened cursor') {
      const abandoned = await execute(resultReader(new ResultDigest(), isEof));
      if (hasOpenCursor(abandoned)) await fetchRows(1, isEof);
    }
    let last = await execute(resultReader(digest, addRow));
    while (hasOpenCursor(last)) last = await fetchRows(ROWS_PER_FETCH, addRow);
    return digest;
  }

  /** Resolves to the id of the statement. */
  private async prepare(sql: string): Promise<Buffer> {
    let id = Buffer.alloc(0);
    // Those of its columns and of its parameters, if it has any.
    let lists = 0;
    await this.exchange(COM.STMT_PREPARE, Buffer.from(sql), (payload) => {
      if (id.length === 0) {
        id = Buffer.from(payload.subarray(1, 5));
        lists = [payload.readUInt16LE(5), payload.readUInt16LE(7)].filter(Boolean).length;
      } else if (isEof(payload)) lists--;
      return lists === 0;
    });
    return id;
  }

  private stall(ms: number): void {
    this.connection.pause();
    setTimeout(() => this.connection.resume(), ms);
  }

  /**
   * Sends a command, and resolves to the packet of its response for which `isLast` is true.
   *
   * @param preceding the packets of commands that have no response
   */
  private exchange(
    code: number,
    body: Buffer,
    isLast: (payload: Buffer) => boolean,
    preceding: readonly Buffer[] = [],
  ): Promise<Buffer> {
    const queue = this.connection as unknown as CommandQueue;
    return new Promise((resolve, reject) => {
      const execute = (packet?: Packet): boolean => {
        if (packet === undefined) {
          queue.sequenceId = 1;
          queue.write(Buffer.concat([...preceding, packetOf(code, body)]));
          return false;
        }
        const payload = packet.buffer.subarray(packet.offset, packet.end);
        if (payload[0] === HEADER.ERROR) reject(errorOf(payload));
        else if (isLast(payload)) resolve(Buffer.from(payload));
        else return false;
        return true;
      };
      queue.addCommand({ execute, onResult: () => reject(new ConnectionLost()) });
    });
  }
}

function packetOf(code: number, body: Buffer): Buffer {
  return Buffer.concat([uint32(1 + body.length), Buffer.from([code]), body]);
}

/** The end of COM_STMT_EXECUTE: no NULLs, the types, and the values that are not long data. */
function bound(parameters: readonly StatementParameter[]): Buffer[] {
  if (parameters.length === 0) return [];
  const types = parameters.flatMap(({ value }) => [
    typeof value === 'number' ? TYPE.LONGLONG : TYPE.STRING,
    0,
  ]);
  const integers = parameters.flatMap(({ value }) =>
    typeof value === 'number' ? [uint32(value % 2 ** 32), uint32(Math.floor(value / 2 ** 32))] : [],
  );
  return [Buffer.alloc(Math.ceil(parameters.length / 8)), Buffer.from([1, ...types]), ...integers];
}

/** Each string in pieces, as a driver sends a stream. */
function longData(id: Buffer, parameters: readonly StatementParameter[]): Buffer[] {
  return parameters.flatMap(({ value }, position) => {
    if (typeof value === 'number') return [];
    const bytes = Buffer.from(value.text.repeat(value.count));
    const head = Buffer.concat([id, uint32(position).subarray(0, 2)]);
    const length = Math.max(1, Math.ceil(bytes.length / LONG_DATA_BYTES));
    return Array.from({ length }, (_, at) => {
      const piece = bytes.subarray(at * LONG_DATA_BYTES, (at + 1) * LONG_DATA_BYTES);
      return packetOf(COM.STMT_SEND_LONG_DATA, Buffer.concat([head, piece]));
    });
  });
}

/** Reads an OK packet, or columns and then rows. With a cursor, the columns end the response. */
function resultReader(
  digest: ResultDigest,
  addRow: (payload: Buffer) => boolean,
): (payload: Buffer) => boolean {
  let part: 'header' | 'columns' | 'rows' = 'header';
  return (payload) => {
    if (part === 'rows') return addRow(payload);
    if (part === 'header' && payload[0] === HEADER.OK) {
      digest.rows = integerAt(payload, 1);
      return true;
    }
    part = isEof(payload) ? 'rows' : 'columns';
    return hasOpenCursor(payload);
  };
}

function isEof(payload: Buffer): boolean {
  return payload[0] === HEADER.EOF && payload.length < 9;
}

function hasOpenCursor(payload: Buffer): boolean {
  const status = isEof(payload) ? payload.readUInt16LE(3) : 0;
  return (status & (STATUS.CURSOR_EXISTS | STATUS.LAST_ROW_SENT)) === STATUS.CURSOR_EXISTS;
}

function errorOf(payload: Buffer): SqlError {
  return new SqlError(
    payload.readUInt16LE(1),
    payload.toString('utf8', 9),
    payload.toString('ascii', 4, 9),
  );
}

/** The bytes that follow the first of a length-encoded integer. */
const INTEGER_BYTES: Readonly<Record<number, number>> = { 252: 2, 253: 3, 254: 8 };

function afterInteger(payload: Buffer, at: number): number {
  return at + 1 + (INTEGER_BYTES[payload.readUInt8(at)] ?? 0);
}

function integerAt(payload: Buffer, at: number): number {
  const bytes = afterInteger(payload, at) - at - 1;
  return bytes === 0 ? payload.readUInt8(at) : payload.readUIntLE(at + 1, Math.min(bytes, 6));
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32LE(value);
  return bytes;
}
