/** Reads a few thousand operations of a history of any length, in constant memory. */
import { closeSync, existsSync, openSync, readSync } from 'node:fs';
import { Gunzip } from 'fflate';
import { segmentPath } from './history-files.ts';

const CHUNK_BYTES = 64 * 1024;
const NEWLINE = 0x0a;

/**
 * Visits the lines at some positions of a history, which are the indices of their operations, and
 * returns whether those were all of its lines. A line that a kill has torn does not count.
 *
 * @param positions in ascending order
 */
export function historyLines(
  folder: string,
  positions: readonly number[],
  visit: (line: string) => void,
): boolean {
  let [position, found] = [0, 0];
  let parts: Uint8Array[] = [];
  for (const chunk of chunksOfHistory(folder)) {
    for (let start = 0; start < chunk.length; ) {
      if (found === positions.length) return false;
      const isWanted = position === positions[found];
      const end = chunk.indexOf(NEWLINE, start);
      if (isWanted) parts.push(chunk.subarray(start, end < 0 ? undefined : end));
      if (end < 0) break;
      start = end + 1;
      position++;
      if (!isWanted) continue;
      visit(Buffer.concat(parts).toString());
      parts = [];
      found++;
    }
  }
  return found === position;
}

function* chunksOfHistory(folder: string): Generator<Uint8Array> {
  for (let segment = 0; ; segment++) {
    const path = segmentPath(folder, segment);
    // A kill during compression leaves both files: the plain one is complete.
    if (existsSync(path)) yield* chunksOf(path);
    else if (existsSync(`${path}.gz`)) yield* gunzipped(chunksOf(`${path}.gz`));
    else return;
  }
}

function* chunksOf(path: string): Generator<Uint8Array> {
  const file = openSync(path, 'r');
  try {
    for (;;) {
      const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
      const length = readSync(file, chunk);
      if (length === 0) return;
      yield chunk.subarray(0, length);
    }
  } finally {
    closeSync(file);
  }
}

/** Node's zlib can stream only asynchronously, and a page is rendered in one call. */
function* gunzipped(chunks: Iterable<Uint8Array>): Generator<Uint8Array> {
  const ready: Uint8Array[] = [];
  const gunzip = new Gunzip((chunk) => ready.push(chunk));
  for (const chunk of chunks) {
    gunzip.push(chunk);
    yield* ready.splice(0);
  }
}
