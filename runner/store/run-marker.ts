/** A file that names the process of a run for as long as the run goes on. */

import { appendFileSync, readFileSync } from 'node:fs';
import { ifPossible } from '../../base/if-possible.ts';
import { removeOwn, truncateOwn } from './claim/own-files.ts';
import { lives, thisPlace } from './live-process.ts';
import type { RunFolder } from './run-folder.ts';

const MARKER = '.running';
/** The file is padded, to reserve room for the verdict on a disk that fills up. */
const RESERVED_BYTES = 256 * 1024;

export class RunMarker {
  private readonly path: string;
  private readonly text = `${process.pid}\n${thisPlace()}\n`;

  constructor(folder: RunFolder) {
    this.path = folder.file(MARKER);
    folder.write(MARKER, this.text);
    try {
      appendFileSync(this.path, new Uint8Array(RESERVED_BYTES));
    } catch {
      // A small run may still fit without the reserve.
      this.releaseSpace();
    }
  }

  /** The folder may have been deleted or made read-only, which the run's own writes report. */
  releaseSpace(): void {
    ifPossible(() => truncateOwn(this.path, Buffer.byteLength(this.text)));
  }

  remove(): void {
    ifPossible(() => removeOwn(this.path));
  }
}

/** A process on another machine or in another container cannot be looked up. */
export function processOf(folder: RunFolder): 'alive' | 'gone' | 'elsewhere' {
  const text = ifPossible(() => readFileSync(folder.file(MARKER), 'utf8'));
  if (text === undefined) return 'gone';
  const [pid, place] = text.split('\n');
  if (place !== thisPlace()) return 'elsewhere';
  return lives(Number(pid)) ? 'alive' : 'gone';
}
