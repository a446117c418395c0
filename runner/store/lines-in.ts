import { TextDecoder } from 'node:util';
import { UsageError } from '../../base/usage-error.ts';

/** Longer lines would approach the maximum length of a string. */
const MAX_LINE_LENGTH = 256 * 2 ** 20;

/**
 * Splits a stream into lines, with one list for each chunk. The last line may be incomplete, so
 * that a truncated file can still be read.
 */
export async function* linesIn(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<string[]> {
  const decoder = new TextDecoder();
  let parts: string[] = [];
  let length = 0;
  for await (const piece of pieces) {
    const text = decoder.decode(piece, { stream: true });
    const lines = text.split(text.includes('\r') ? /\r?\n/ : '\n');
    if (lines.length > 1) {
      lines[0] = [...parts, lines[0]].join('').replace(/\r$/, '');
      parts = [];
      length = 0;
    }
    const rest = lines.pop() ?? '';
    parts.push(rest);
    length += rest.length;
    if (length > MAX_LINE_LENGTH)
      throw new UsageError('a line is longer than the limit of 256 MiB: split it');
    if (lines.length > 0) yield lines;
  }
  const last = parts.join('');
  if (last !== '') yield [last];
}
