/** Blocking reads and writes on the link between the two processes. */
import { readSync, writeSync } from 'node:fs';

const chunk = Buffer.alloc(65_536);

/** Undefined once the other side has closed it. */
export function readFrom(descriptor: number): Uint8Array | undefined {
  const bytes = transferred(() => readSync(descriptor, chunk));
  return bytes === 0 ? undefined : Buffer.from(chunk.subarray(0, bytes));
}

/** A closed link shows at the next read. */
export function writeTo(descriptor: number, bytes: Uint8Array): void {
  for (let at = 0, written = 1; at < bytes.length && written > 0; at += written) {
    written = transferred(() => writeSync(descriptor, bytes, at));
  }
}

function transferred(transfer: () => number): number {
  for (;;) {
    try {
      return transfer();
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EINTR') return 0;
    }
  }
}
