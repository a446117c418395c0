import { CLOSE_CURLY, HASH, MapReader, NEWLINE, OPEN_CURLY, SEMICOLON } from './map-reader.ts';
import { HistoryError, type Tape } from './tape.ts';

export interface TapeSink {
  /** The tape holds the next operation. */
  operation(): void;
  /** A line that is not an operation, or is a torn one. */
  line(text: string): void;
}

/** An operation with a million elements takes about 8 MiB. */
const MAX_OPERATION_BYTES = 1 << 26;
/** An incomplete operation up to this size is parsed again with every chunk. */
const CHEAP_REPARSE_BYTES = 1 << 20;

/** Brackets that may surround or separate operations. */
const BRACKETS = new Set([...'[](){}'].map((bracket) => bracket.charCodeAt(0)));

/**
 * Parses a history from chunks, one operation at a time, onto a reused tape. Only maps count at the
 * top level, so one vector of all operations reads the same as one operation per line.
 */
export class TapeReader {
  /** Line of the operation in which the input ended; 0 if it ended between operations. */
  truncatedLine = 0;
  /** In a log, a map is part of a message and is not parsed. */
  isLog = false;
  /** Line on which the current operation or text line starts. */
  startLine = 1;
  private readonly map: MapReader;
  /** Bytes to buffer before the next attempt to parse. */
  private awaitedBytes = 0;
  private mayBeComplete = false;
  private readonly decoder = new TextDecoder();

  constructor(
    tape: Tape,
    private readonly sink: TapeSink,
    private readonly maxBytes = MAX_OPERATION_BYTES,
  ) {
    this.map = new MapReader(tape);
  }

  /** Parses one complete operation that was extracted from a line of a log. */
  pushLine(text: Uint8Array, lineNumber: number): void {
    this.map.lineNumber = lineNumber;
    this.push(text, true);
  }

  push(chunk: Uint8Array, last: boolean): void {
    const { map } = this;
    map.take(chunk);
    // An incomplete operation is parsed again from its start, so wait until the input has doubled.
    // Without a closing brace or a line feed, nothing can have become complete.
    this.mayBeComplete ||= chunk.includes(CLOSE_CURLY) || chunk.includes(NEWLINE);
    const isDue = map.end - map.at >= Math.min(this.awaitedBytes, this.maxBytes);
    if (last || (isDue && (this.mayBeComplete || this.awaitedBytes === 0))) {
      this.mayBeComplete = false;
      while (this.top(last));
      const left = map.end - map.at;
      this.awaitedBytes = left > CHEAP_REPARSE_BYTES ? 2 * left : 0;
    }
    if (map.end - map.at <= this.maxBytes) return;
    const text = `line ${map.lineNumber}: an operation exceeds the limit of ${this.maxBytes >> 20} MiB`;
    throw new HistoryError(text);
  }

  /** Reads one top-level item; false if no complete item is left. */
  private top(last: boolean): boolean {
    const { map } = this;
    const byte = map.next();
    if (map.at >= map.end) return false;
    this.startLine = map.lineNumber;
    if (byte === SEMICOLON) {
      // A comment ends with its line, which may come with the next chunk.
      if (last) map.at = map.end;
      return false;
    }
    if (this.isLog) return this.line(last);
    if (byte === OPEN_CURLY) return this.operation(last);
    if (BRACKETS.has(byte)) {
      map.at++;
      return true;
    }
    if (byte !== HASH) return this.line(last);
    const end = map.skipTag(map.at);
    if (end >= map.end) return this.line(last);
    map.at = end;
    return true;
  }

  private operation(last: boolean): boolean {
    const { map } = this;
    const { lineNumber } = map;
    if (map.read()) {
      this.sink.operation();
      return true;
    }
    map.lineNumber = lineNumber;
    if (map.isTorn) return this.line(last);
    if (last) {
      this.truncatedLine = lineNumber;
      map.at = map.end;
    }
    return false;
  }

  private line(last: boolean): boolean {
    const { map } = this;
    const found = map.lineEnd();
    if (found < 0 && !last) return false;
    const end = found < 0 ? map.end : found;
    this.sink.line(this.decoder.decode(map.bytes.subarray(map.at, end)).trimEnd());
    map.at = end;
    return true;
  }
}
