/** Turns the bytes of a user's file into text. It is UTF-8, unless a byte order mark says UTF-16. */
import { TextDecoder } from 'node:util';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { UsageError } from '../../base/usage-error.ts';

/** The decoder for a file that begins with `head`. It removes the byte order mark. */
export function decoderFor(head: Uint8Array, options?: { readonly fatal: boolean }): TextDecoder {
  return new TextDecoder(getBOMEncoding(head) ?? 'utf-8', options);
}

export function decodeText(bytes: Uint8Array): string {
  return decoderFor(bytes).decode(bytes);
}

/** A stream that begins with `head`, as UTF-8 without a byte order mark. */
export async function* asUtf8(
  head: Uint8Array,
  all: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  // Histories and logs have gigabytes, so the usual ones are not copied.
  if (getBOMEncoding(head) === null) return yield* all;
  const decoder = decoderFor(head);
  for await (const chunk of all) yield Buffer.from(decoder.decode(chunk, { stream: true }));
}

/** Throws a `UsageError` if the text has NUL characters, which a parser would not explain. */
export function assertText(file: string, text: string): void {
  if (!text.includes('\0')) return;
  throw new UsageError(
    `${file} is binary, or UTF-16 without a byte order mark: save it as UTF-8 text`,
  );
}

export function isWellEncoded(bytes: Uint8Array): boolean {
  try {
    decoderFor(bytes, { fatal: true }).decode(bytes);
    return true;
  } catch {
    return false;
  }
}
