import { closeSync, openSync, readSync, statSync } from 'node:fs';

const CHUNK_BYTES = 1 << 20;

/** Also through a link. */
export function isSameFile(a: string, b: string): boolean {
  const [one, other] = [statSync(a, { bigint: true }), statSync(b, { bigint: true })];
  return one.dev === other.dev && one.ino === other.ino;
}

/** A server has hundreds of megabytes, so the comparison ends at the first difference. */
export function hasSameBytes(a: string, b: string): boolean {
  if (statSync(a).size !== statSync(b).size) return false;
  const files = [openSync(a, 'r'), openSync(b, 'r')];
  try {
    for (;;) {
      const [one, other] = files.map(nextChunk) as [Buffer, Buffer];
      if (one.length === 0 || !one.equals(other)) return one.equals(other);
    }
  } finally {
    for (const file of files) closeSync(file);
  }
}

function nextChunk(file: number): Buffer {
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  return chunk.subarray(0, readSync(file, chunk));
}
