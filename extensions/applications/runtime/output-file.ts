import { randomUUID } from 'node:crypto';
import { closeSync, openSync, readSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { stripVTControlCharacters } from 'node:util';
import { NewPath } from '../../../runner/store/claim/own-files.ts';

const chunk = Buffer.alloc(65_536);

/**
 * The standard output and error of a child process. Writes to a file are synchronous, so each line
 * has the virtual time of its turn, however the application wrote it.
 */
export class OutputFile {
  readonly descriptor: number;
  private readonly decoder = new StringDecoder();
  private position = 0;
  private partialLine = '';

  constructor(private readonly log: (line: string) => void) {
    const file = new NewPath(join(tmpdir(), `wavetank-output-${randomUUID()}`));
    this.descriptor = openSync(file.path, 'ax+', 0o600);
    file.remove();
  }

  /** Logs the complete lines that are new. */
  read(): void {
    for (;;) {
      const bytes = readSync(this.descriptor, chunk, 0, chunk.length, this.position);
      if (bytes === 0) return;
      this.position += bytes;
      const lines = (this.partialLine + this.decoder.write(chunk.subarray(0, bytes))).split(
        /\r?\n/,
      );
      this.partialLine = lines.pop() ?? '';
      for (const line of lines) this.log(stripVTControlCharacters(line));
    }
  }

  /** Also logs a last line that has no end. */
  readAll(): void {
    this.read();
    if (this.partialLine !== '') this.log(stripVTControlCharacters(this.partialLine));
    this.partialLine = '';
  }

  close(): void {
    closeSync(this.descriptor);
  }
}
