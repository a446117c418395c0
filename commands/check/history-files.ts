import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream, existsSync, readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { constants, createGunzip } from 'node:zlib';
import { UsageError } from '../../base/usage-error.ts';
import { assertText, asUtf8, decodeText } from '../../runner/settings/decode-text.ts';
import { whyUnread } from '../../runner/settings/read-text.ts';

type Chunks = AsyncIterable<Uint8Array>;

const STDIN = '-';

/** History files in a folder: the segments of a Wavetank run, or Jepsen's files. */
const SEGMENT = /^history-\d+\.ndjson(\.gz)?$/;
const JEPSEN_HISTORY = /^history\.(edn|json|jsonl|ndjson|txt)(\.gz)?$/;

/** The folder and files of each client in a report of etcd's robustness tests. */
const CLIENT_FOLDER = /^client-\d+$/;
const CLIENT_FILES = ['operations.json', 'watch.json'];

/** Whether a file is named like a segment of the history of a Wavetank run. */
export function isSegment(file: string): boolean {
  return SEGMENT.test(basename(file));
}

/** The magic bytes of compressed files, by the program that decompresses them. */
const COMPRESSED: Readonly<Record<string, readonly number[]>> = {
  gzip: [0x1f, 0x8b],
  zstd: [0x28, 0xb5, 0x2f, 0xfd],
  xz: [0xfd, 0x37, 0x7a, 0x58, 0x5a],
  bzip2: [0x42, 0x5a, 0x68],
};
const ZIP = [0x50, 0x4b, 0x03, 0x04];

/** The text of a history in a file or folder. */
export async function* historyChunks(name: string): AsyncGenerator<Uint8Array> {
  for (const file of filesOf(name)) yield* fileChunks(file);
}

/** The text of a file or of standard input. */
export async function* fileChunks(file: string): AsyncGenerator<Uint8Array> {
  const source =
    file === STDIN ? process.stdin : createReadStream(file, { highWaterMark: 1 << 20 });
  yield* textChunks(file, source);
}

/** Decompresses a stream if necessary, and converts it to UTF-8. Throws a `UsageError`. */
export async function* textChunks(file: string, source: Chunks): AsyncGenerator<Uint8Array> {
  try {
    const { head, all } = await withHead(decompressed(file, source));
    // A log that was truncated while its server wrote to it begins with NUL characters.
    assertText(file, decodeText(head.subarray(0, HEAD_BYTES)).replace(/^\0+/, ''));
    yield* asUtf8(head, all);
  } catch (error) {
    throw error instanceof UsageError ? error : new UsageError(whyUnread(file, error));
  }
}

function filesOf(name: string): string[] {
  if (name === STDIN || statSync(name, { throwIfNoEntry: false })?.isDirectory() !== true) {
    return [name];
  }
  const names = readdirSync(name).sort();
  const clients = names.filter((each) => CLIENT_FOLDER.test(each));
  const requests = clients.flatMap((each) => CLIENT_FILES.map((file) => join(name, each, file)));
  if (requests.length > 0) return requests.filter((file) => existsSync(file));
  // A run that was killed while it compressed a segment leaves both.
  const segments = names.filter(
    (each) => SEGMENT.test(each) && !names.some((plain) => each === `${plain}.gz`),
  );
  const found =
    segments.length > 0 ? segments : names.filter((each) => JEPSEN_HISTORY.test(each)).slice(0, 1);
  if (found.length > 0) return found.map((each) => join(name, each));
  throw new UsageError(`${name} contains no history such as history.edn: pass a file`);
}

async function* decompressed(file: string, source: Chunks): Chunks {
  const { head, all } = await withHead(source);
  const beginsWith = (magic: readonly number[]): boolean =>
    magic.every((byte, i) => head[i] === byte);
  if (beginsWith(ZIP)) throw new UsageError(`${file} is a zip archive: extract it first`);
  const program = Object.keys(COMPRESSED).find((each) => beginsWith(COMPRESSED[each] ?? []));
  if (program === undefined) yield* all;
  else if (program === 'gzip') {
    // A truncated file yields its readable part.
    const gunzip = createGunzip({ finishFlush: constants.Z_SYNC_FLUSH });
    pipeline(all, gunzip).catch(() => undefined);
    yield* gunzip as Chunks;
  } else yield* decompressedBy(program, file, all);
}

async function* decompressedBy(program: string, file: string, compressed: Chunks): Chunks {
  const child = spawn(program, ['-dc'], { stdio: ['pipe', 'pipe', 'ignore'] });
  await once(child, 'spawn').catch(() => {
    throw new UsageError(`install ${program} to decompress ${basename(file)}`);
  });
  const closed = once(child, 'close');
  pipeline(compressed, child.stdin).catch(() => undefined);
  try {
    let isEmpty = true;
    for await (const chunk of child.stdout as Chunks) {
      isEmpty = false;
      yield chunk;
    }
    const [code] = await closed;
    if (isEmpty && code !== 0)
      throw new UsageError(`${program} cannot decompress ${basename(file)}`);
  } finally {
    // If the caller stops reading, the program would block on its output.
    child.kill();
  }
}

/** Enough bytes to identify a format. */
const HEAD_BYTES = 6;

/** Peeks at the first bytes of a stream, which may arrive one at a time. */
async function withHead(source: Chunks): Promise<{ head: Uint8Array; all: Chunks }> {
  const chunks = source[Symbol.asyncIterator]();
  let head = new Uint8Array(0);
  while (head.length < HEAD_BYTES) {
    const next = await chunks.next();
    if (next.done === true) break;
    head = new Uint8Array(Buffer.concat([head, next.value]));
  }
  async function* joined(): AsyncGenerator<Uint8Array> {
    try {
      yield head;
      yield* { [Symbol.asyncIterator]: () => chunks };
    } finally {
      await chunks.return?.();
    }
  }
  return { head, all: joined() };
}
