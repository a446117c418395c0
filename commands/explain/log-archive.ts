import { readFileSync } from 'node:fs';
import { gunzipSync, unzipSync } from 'fflate';
import { whyUnread } from '../../runner/settings/read-text.ts';
import { UsageError } from '../../runner/settings/usage-error.ts';

interface LogFile {
  readonly name: string;
  readonly pieces: AsyncIterable<Uint8Array>;
}

const PIECE = 2 ** 20;
/** All of an archive is unpacked in memory. */
const LARGEST = 2 ** 30;
const BLOCK = 512;

export function isArchive(file: string): boolean {
  return /\.(zip|tar|tgz|tar\.gz)$/i.test(file);
}

/** The files in an archive. TiDB Dashboard exports a ZIP that holds one more for each server. */
export function filesInArchive(file: string): LogFile[] {
  try {
    return [...unpacked(file, new Uint8Array(readFileSync(file)))];
  } catch (error) {
    if (error instanceof UsageError) throw error;
    const isDamaged = !(error instanceof Error && 'syscall' in error);
    throw new UsageError(
      isDamaged ? `${file} is damaged: export it again` : whyUnread(file, error),
    );
  }
}

function* unpacked(name: string, bytes: Uint8Array): Generator<LogFile> {
  if (/\.zip$/i.test(name)) {
    let size = 0;
    const filter = ({ originalSize }: { originalSize: number }): boolean => {
      size += originalSize;
      if (size > LARGEST) throw new UsageError(`${name} holds more than 1 GiB: unpack it first`);
      return originalSize > 0;
    };
    for (const [each, text] of Object.entries(unzipSync(bytes, { filter }))) {
      yield* unpacked(each, text);
    }
  } else if (/\.t?gz$/i.test(name)) {
    yield* unpacked(name.replace(/\.tgz$/i, '.tar').replace(/\.gz$/i, ''), gunzipSync(bytes));
  } else if (/\.tar$/i.test(name)) yield* untarred(bytes);
  else yield { name, pieces: piecesOf(bytes) };
}

/** Each file in a tar stands behind a block with its name, and its length in octal digits. */
function* untarred(bytes: Uint8Array): Generator<LogFile> {
  for (let at = 0; (bytes[at] ?? 0) !== 0; ) {
    const head = Buffer.from(bytes.subarray(at, at + BLOCK)).toString('latin1');
    const size = Number.parseInt(head.slice(124, 136), 8);
    const from = at + BLOCK;
    const [name = ''] = head.slice(0, 100).split('\0');
    if (size > 0) yield* unpacked(name, bytes.subarray(from, from + size));
    at = from + Math.ceil(size / BLOCK) * BLOCK;
  }
}

async function* piecesOf(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += PIECE) yield bytes.subarray(at, at + PIECE);
}
