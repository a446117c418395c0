/** The reader of the results log. Each line has its own format, because any release may resume. */
import { closeSync, openSync, readSync } from 'node:fs';
import { OUTCOMES } from '../../../reports/model/soak-outcome.ts';
import { FileFormat, LaterFormatError } from '../../store/file-format.ts';
import { upgradedSeed } from '../../store/upgrade/soak-results.ts';
import type { SeedResult } from '../folder/seed-result.ts';

export const RESULT_FORMAT = new FileFormat<SeedResult>({ 2: upgradedSeed });

const CHUNK_BYTES = 2 ** 20;
const NEWLINE = 0x0a;

/** The position of a line, in bytes, with its line end. */
export interface LinePosition {
  readonly offset: number;
  readonly length: number;
}

export interface LogLine extends LinePosition {
  /** Undefined if the line is damaged. */
  readonly result: SeedResult | undefined;
  /** Only the last line can lack its line end. */
  readonly isTerminated: boolean;
}

/** An open results log. It is read in chunks, because a million lines have several gigabytes. */
export class LogReader {
  private readonly descriptor: number;
  private readonly decoder = new TextDecoder();
  private buffer = new Uint8Array(0);

  constructor(private readonly path: string) {
    this.descriptor = openSync(path, 'r');
  }

  *lines(): Generator<LogLine> {
    let offset = 0;
    let wanted = CHUNK_BYTES;
    for (;;) {
      const chunk = this.read({ offset, length: wanted });
      const isLast = chunk.length < wanted;
      let start = 0;
      for (let end = chunk.indexOf(NEWLINE); end >= 0; end = chunk.indexOf(NEWLINE, start)) {
        yield this.lineAt(offset + start, chunk.subarray(start, end + 1));
        start = end + 1;
      }
      if (isLast && start < chunk.length) yield this.lineAt(offset + start, chunk.subarray(start));
      if (isLast) return;
      if (start === 0) wanted *= 2;
      offset += start;
    }
  }

  resultAt(position: LinePosition): SeedResult | undefined {
    return this.parse(this.read(position));
  }

  close(): void {
    closeSync(this.descriptor);
  }

  private lineAt(offset: number, bytes: Uint8Array): LogLine {
    const isTerminated = bytes.at(-1) === NEWLINE;
    return { offset, length: bytes.length, result: this.parse(bytes), isTerminated };
  }

  /** The bytes are valid until the next read. */
  private read({ offset, length }: LinePosition): Uint8Array {
    if (this.buffer.length < length) this.buffer = new Uint8Array(length);
    return this.buffer.subarray(0, readSync(this.descriptor, this.buffer, 0, length, offset));
  }

  private parse(bytes: Uint8Array): SeedResult | undefined {
    try {
      const result = RESULT_FORMAT.upgrade(JSON.parse(this.decoder.decode(bytes)), this.path);
      const isResult = typeof result.seed === 'string' && OUTCOMES.includes(result.outcome);
      return isResult ? result : undefined;
    } catch (error) {
      if (error instanceof LaterFormatError) throw error;
      return undefined;
    }
  }
}
