import { closeSync, lstatSync, openSync, readSync } from 'node:fs';
import { ifPossible } from '../../../base/if-possible.ts';

const START_BYTES = 1024;

/** The first lines of a regular file; empty for anything else. */
export function startOf(path: string): string {
  return ifPossible(() => (lstatSync(path).isFile() ? readStart(path) : '')) ?? '';
}

function readStart(path: string): string {
  const file = openSync(path, 'r');
  try {
    const bytes = new Uint8Array(START_BYTES);
    return new TextDecoder().decode(bytes.subarray(0, readSync(file, bytes)));
  } finally {
    closeSync(file);
  }
}

/** Whether a file begins as the index page of any release does. */
export function isIndexPage(path: string): boolean {
  return startOf(path).includes('<title>Runs and soaks · Wavetank</title>');
}
