/**
 * This folder parses history files, in the formats of Jepsen, Porcupine and Wavetank. The parser
 * writes one operation at a time into a reused buffer, the *tape*. Operations are then stored in
 * typed columns (`operations.ts`), so that none needs its own JavaScript object.
 */
import { EventReader, type OperationSink } from './event-reader.ts';
import { JepsenLog } from './jepsen-log.ts';
import type { Scalars } from './scalars.ts';
import { HistoryError, Tape } from './tape.ts';
import { TapeReader, type TapeSink } from './tape-reader.ts';

/** An EDN or JSON operation on one line. The generators in a test map have no process. */
const ONE_LINE_OPERATION = /^[[(]?\{(?=.*\bprocess\b).*type"?:? *[:"](?:invoke|ok|fail|info)\b/;

/**
 * Streams a history to a sink. The input is EDN or JSON, as one vector or one operation per line,
 * or Jepsen's log.
 */
export class HistoryReader implements TapeSink {
  /** Number of lines that are not operations, and the first of them. */
  ignoredLines = 0;
  firstIgnored = '';
  private truncatedLogLine = 0;
  private readonly events: EventReader;
  private readonly reader: TapeReader;
  /** Parses the operations that were extracted from lines of a log. */
  private readonly logged: TapeReader;
  private readonly log = new JepsenLog();
  private readonly encoder = new TextEncoder();

  constructor(sink: OperationSink, scalars: Scalars) {
    const tape = new Tape(scalars);
    this.events = new EventReader(tape, sink);
    this.reader = new TapeReader(tape, this);
    this.logged = new TapeReader(tape, { operation: () => this.operation(), line() {} });
  }

  /** Throws a {@link HistoryError} that names the line. */
  push(chunk: Uint8Array, last: boolean): void {
    try {
      this.reader.push(chunk, last);
    } catch (error) {
      if (!(error instanceof HistoryError) || error.message.startsWith('line ')) throw error;
      throw new HistoryError(`line ${this.reader.startLine}: ${error.message}`);
    }
  }

  /** Line of an operation that is incomplete; 0 if there is none. */
  get truncatedLine(): number {
    return this.reader.truncatedLine || this.truncatedLogLine;
  }

  /** See `HistoryCut`. */
  get completeUntilUs(): number {
    return this.events.extent.completeUntilUs;
  }

  get hasStart(): boolean {
    return this.events.orphans === 0;
  }

  /** Names the first completion that contradicts its invocation; undefined if none does. */
  get contradiction(): string | undefined {
    const { contradictions, firstContradiction } = this.events;
    if (contradictions === 0) return undefined;
    return firstContradiction + (contradictions > 1 ? ` (and ${contradictions - 1} more)` : '');
  }

  operation(): void {
    this.events.take(this.reader.startLine);
  }

  /** A log may have been copied from a web page, or saved with carriage returns alone. */
  line(text: string): void {
    for (const each of text.replaceAll('\u00a0', ' ').split('\r')) this.readLine(each);
  }

  private readLine(text: string): void {
    const { log, reader } = this;
    // A history may have been pasted below some lines of the log.
    const isPasted = log.isDetected && !log.hasOperations && ONE_LINE_OPERATION.test(text);
    const line = isPasted ? { event: text } : log.read(text);
    reader.isLog = log.isDetected && (log.hasOperations || this.events.count === 0 || reader.isLog);
    if (typeof line === 'object') {
      this.logged.pushLine(this.encoder.encode(line.event), reader.startLine);
    } else if (line === 'truncated') this.truncatedLogLine ||= reader.startLine;
    else if (line === 'message' && this.ignoredLines++ === 0) this.firstIgnored = text;
  }
}
