import { closeSync, openSync, readSync, statSync } from 'node:fs';

const CHUNK_BYTES = 1 << 16;

/** Reads the lines added to a log file. */
export class LogTail {
  private readonly decoder = new TextDecoder();
  private rest = '';

  constructor(
    private readonly path: string,
    private offset = 0,
  ) {}

  /**
   * Passes each new, complete line to `sink`.
   *
   * @param path of the same file, if it was renamed
   */
  read(sink: (line: string) => void, path = this.path): void {
    if ((statSync(path, { throwIfNoEntry: false })?.size ?? 0) <= this.offset) return;
    const file = openSync(path, 'r');
    const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
    try {
      for (;;) {
        const length = readSync(file, chunk, 0, CHUNK_BYTES, this.offset);
        if (length === 0) return;
        this.offset += length;
        const text = this.decoder.decode(chunk.subarray(0, length), { stream: true });
        const lines = (this.rest + text).split('\n');
        this.rest = lines.pop() ?? '';
        for (const line of lines) sink(line.trimEnd());
      }
    } finally {
      closeSync(file);
    }
  }

  /** A server that crashes may not finish its last line. */
  finish(sink: (line: string) => void): void {
    if (this.rest !== '') sink(this.rest.trimEnd());
    this.rest = '';
  }
}
