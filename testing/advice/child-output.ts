/** Records what the program prints when a test starts it as a process, however it does that. */

import type { ChildProcess } from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';
import type { Readable } from 'node:stream';

export interface ChildOutput {
  readonly args: readonly string[];
  /** The whole lines of standard output and of standard error so far. */
  texts(): string[];
}

/** The bundle, an installed copy, or a command line of a shell that starts either. */
const STARTS_PROGRAM = /(?:^|[\s/\\])(?:cli\.js|wavetank)(?:['"\s]|$)/;

const started: ChildOutput[] = [];

// Test files share a process and this module, so it subscribes once.
subscribe('child_process', (message) => {
  const { process: child } = message as { process: ChildProcess };
  child.once('spawn', () => {
    const { spawnargs: args, stdout, stderr } = child;
    if (!args.some((arg) => STARTS_PROGRAM.test(arg))) return;
    const streams = [stdout, stderr].flatMap((stream) => (stream ? [recorded(stream)] : []));
    started.push({ args, texts: () => streams.map(wholeLines) });
  });
});

/** The processes that were started since the last call. */
export function takeChildOutputs(): ChildOutput[] {
  return started.splice(0);
}

/** A listener for `data` would make the stream flow before the test reads it. */
function recorded(stream: Readable): Uint8Array[] {
  const chunks: Uint8Array[] = [];
  const push = stream.push.bind(stream);
  stream.push = (chunk: Uint8Array | null, encoding) => {
    if (chunk !== null) chunks.push(chunk);
    return push(chunk, encoding);
  };
  return chunks;
}

/** A process that was killed may have printed half of a command. */
function wholeLines(chunks: readonly Uint8Array[]): string {
  const text = Buffer.concat(chunks).toString();
  return text.slice(0, text.lastIndexOf('\n') + 1);
}
