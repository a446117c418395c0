import { closeSync, lstatSync, openSync, readSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { ifPossible } from '../../base/if-possible.ts';
import { UsageError } from '../../base/usage-error.ts';
import { assertText, decodeText } from './decode-text.ts';

const KIB = 1024;
const MIB = 1024 * KIB;

/** Largest files that are read, in bytes. YAML takes some hundred times its size to parse. */
export const FILE_LIMITS = { settings: 256 * KIB, plan: 32 * MIB, report: 256 * MIB } as const;

/** Readable messages for the system's error codes. */
const REASONS: Readonly<Record<string, (file: string) => string>> = {
  ENOENT: (file) =>
    isThere(file) ? `${file} is a link to a file that does not exist` : `no file ${file}`,
  ENOTDIR: (file) => `no file ${file}`,
  EISDIR: (file) => `${file} is a folder, expected a file`,
  EACCES: (file) => `${file}: permission denied`,
};

/**
 * Reads a file that the user named, with any line endings. No-break spaces, as copied from a web
 * page, become spaces. Throws a `UsageError`.
 *
 * @param flag the flag that named the file, such as `--plan`
 */
export function readText(flag: string, file: string, maxBytes?: number): string {
  return normalized(readExactly(flag, file, maxBytes));
}

/** The text with line feeds as its line endings, and without no-break spaces. */
export function normalized(text: string): string {
  return text.replaceAll(/\r\n?/g, '\n').replaceAll('\u00a0', ' ');
}

/** Reads a file in UTF-8 or UTF-16 without changing any character. Throws a `UsageError`. */
export function readExactly(flag: string, file: string, maxBytes = FILE_LIMITS.settings): string {
  return decodeAtMost(flag, file, readBytes(flag, file, maxBytes), maxBytes);
}

/** Reads up to one byte more than `maxBytes`, for `decodeAtMost`. Throws a `UsageError`. */
export function readBytes(flag: string, file: string, maxBytes: number): Uint8Array {
  try {
    return readAtMost(file, maxBytes + 1);
  } catch (error) {
    throw new UsageError(`${flag}: ${whyUnread(file, error)}`);
  }
}

/** The content of gzip, and any other bytes as they are. Throws a `UsageError`. */
export function inflated(flag: string, file: string, bytes: Uint8Array, maxBytes: number) {
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b || bytes.length > maxBytes) return bytes;
  try {
    return gunzipSync(bytes, { maxOutputLength: maxBytes });
  } catch (error) {
    if (error instanceof RangeError) throw tooLarge(flag, `the content of ${file}`, maxBytes);
    throw new UsageError(`${flag}: ${file} is incomplete or damaged: compress or copy it again`);
  }
}

function tooLarge(flag: string, file: string, maxBytes: number): UsageError {
  const limit = maxBytes < MIB ? `${maxBytes / KIB} KiB` : `${maxBytes / MIB} MiB`;
  return new UsageError(
    `${flag}: ${file} is larger than the limit of ${limit}: is it the right file?`,
  );
}

/** Decodes the content of a file. Throws a `UsageError` if it is too large, or is not text. */
export function decodeAtMost(flag: string, file: string, bytes: Uint8Array, maxBytes: number) {
  if (bytes.length > maxBytes) throw tooLarge(flag, file, maxBytes);
  const text = decodeText(bytes);
  assertText(`${flag}: ${file}`, text);
  return text;
}

/** Counts while reading, because a pipe has no size. */
function readAtMost(file: string, maxBytes: number): Uint8Array {
  const bytes = new Uint8Array(maxBytes);
  const descriptor = openSync(file, 'r');
  try {
    let length = 0;
    while (length < maxBytes) {
      const read = readSync(descriptor, bytes, length, maxBytes - length, null);
      if (read === 0) break;
      length += read;
    }
    return bytes.subarray(0, length);
  } finally {
    closeSync(descriptor);
  }
}

/** Why a file could not be read, given the system's error. */
export function whyUnread(file: string, error: unknown): string {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  const message = error instanceof Error ? error.message : String(error);
  return REASONS[code]?.(file) ?? `cannot read ${file}: ${message}`;
}

/** Whether the path exists, even as a dangling link. */
export function isThere(path: string): boolean {
  return ifPossible(() => lstatSync(path)) !== undefined;
}
