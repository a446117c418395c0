import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createReadStream, existsSync, readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { TextDecoder } from 'node:util';
import { constants, createGunzip } from 'node:zlib';
import { encodingOf, whyUnread } from '../../runner/settings/read-text.ts';
import { UsageError } from '../../runner/settings/usage-error.ts';

type Pieces = AsyncIterable<Uint8Array>;

const STDIN = '-';

/** Histories in a folder: our own segments, or the files that Jepsen keeps for a test. */
const SEGMENT = /^history-\d+\.ndjson(\.gz)?$/;
const OF_JEPSEN = /^history\.(edn|json|jsonl|ndjson|txt)(\.gz)?$/;

/** The folder that the robustness tests of etcd keep for each client, and the files in it. */
const OF_CLIENT = /^client-\d+$/;
const CLIENT_FILES = ['operations.json', 'watch.json'];

/** Whether a file is named like a part of the history of one of our runs. */
export function isSegment(file: string): boolean {
  return SEGMENT.test(basename(file));
}

/** First bytes of compressed files, and the program that unpacks them. */
const PACKED: Readonly<Record<string, readonly number[]>> = {
  gzip: [0x1f, 0x8b],
  zstd: [0x28, 0xb5, 0x2f, 0xfd],
  xz: [0xfd, 0x37, 0x7a, 0x58, 0x5a],
  bzip2: [0x42, 0x5a, 0x68],
};
const ZIP = [0x50, 0x4b, 0x03, 0x04];
/** The byte-order mark in UTF-8. */
const MARK = [0xef, 0xbb, 0xbf];

/** The text of a history, piece by piece: of a file, or of a folder that has one. */
export async function* piecesOf(name: string): AsyncGenerator<Uint8Array> {
  for (const file of filesOf(name)) yield* piecesOfFile(file);
}

/** The text of a file or of standard input as UTF-8, unpacked. Throws a `UsageError`. */
export async function* piecesOfFile(file: string): AsyncGenerator<Uint8Array> {
  const source =
    file === STDIN ? process.stdin : createReadStream(file, { highWaterMark: 1 << 20 });
  try {
    yield* asUtf8(unpacked(file, source));
  } catch (error) {
    throw error instanceof UsageError ? error : new UsageError(whyUnread(file, error));
  }
}

function filesOf(name: string): string[] {
  if (name === STDIN || statSync(name, { throwIfNoEntry: false })?.isDirectory() !== true) {
    return [name];
  }
  const names = readdirSync(name).sort();
  const clients = names.filter((each) => OF_CLIENT.test(each));
  const requests = clients.flatMap((each) => CLIENT_FILES.map((file) => join(name, each, file)));
  if (requests.length > 0) return requests.filter((file) => existsSync(file));
  // A run that was killed while it compressed a segment leaves both.
  const segments = names.filter(
    (each) => SEGMENT.test(each) && !names.some((plain) => each === `${plain}.gz`),
  );
  const found =
    segments.length > 0 ? segments : names.filter((each) => OF_JEPSEN.test(each)).slice(0, 1);
  if (found.length > 0) return found.map((each) => join(name, each));
  throw new UsageError(`${name} holds no history such as history.edn: name a file`);
}

async function* unpacked(file: string, source: Pieces): Pieces {
  const { head, all } = await withHead(source);
  const beginsWith = (magic: readonly number[]): boolean =>
    magic.every((byte, i) => head[i] === byte);
  if (beginsWith(ZIP)) throw new UsageError(`${file} is a zip archive: unpack it first`);
  const program = Object.keys(PACKED).find((each) => beginsWith(PACKED[each] ?? []));
  if (program === undefined) yield* all;
  else if (program === 'gzip') {
    // A file that was cut off yields its readable part.
    const gunzip = createGunzip({ finishFlush: constants.Z_SYNC_FLUSH });
    pipeline(all, gunzip).catch(() => undefined);
    yield* gunzip as Pieces;
  } else yield* unpackedBy(program, file, all);
}

async function* unpackedBy(program: string, file: string, packed: Pieces): Pieces {
  const child = spawn(program, ['-dc'], { stdio: ['pipe', 'pipe', 'ignore'] });
  await once(child, 'spawn').catch(() => {
    throw new UsageError(`install ${program} to unpack ${basename(file)}`);
  });
  const closed = once(child, 'close');
  pipeline(packed, child.stdin).catch(() => undefined);
  try {
    let isEmpty = true;
    for await (const piece of child.stdout as Pieces) {
      isEmpty = false;
      yield piece;
    }
    const [code] = await closed;
    if (isEmpty && code !== 0) throw new UsageError(`${program} cannot unpack ${basename(file)}`);
  } finally {
    // A caller that has seen enough does not read on, and the program would wait for that.
    child.kill();
  }
}

/** Bytes that tell what a file is. */
const HEAD_BYTES = 6;

/** The first bytes of a stream, which may come one by one, and all of it. */
async function withHead(source: Pieces): Promise<{ head: Uint8Array; all: Pieces }> {
  const pieces = source[Symbol.asyncIterator]();
  let head = new Uint8Array(0);
  while (head.length < HEAD_BYTES) {
    const next = await pieces.next();
    if (next.done === true) break;
    head = new Uint8Array(Buffer.concat([head, next.value]));
  }
  async function* joined(): AsyncGenerator<Uint8Array> {
    try {
      yield head;
      yield* { [Symbol.asyncIterator]: () => pieces };
    } finally {
      await pieces.return?.();
    }
  }
  return { head, all: joined() };
}

/** Editors on Windows save a mark in front, and sometimes UTF-16. */
async function* asUtf8(source: Pieces): AsyncGenerator<Uint8Array> {
  const { head, all } = await withHead(source);
  const encoding = encodingOf(head);
  if (encoding === 'utf-8') {
    let skipped = MARK.every((byte, i) => head[i] === byte) ? MARK.length : 0;
    for await (const piece of all) {
      yield piece.subarray(skipped);
      skipped = 0;
    }
    return;
  }
  const decoder = new TextDecoder(encoding);
  const encoder = new TextEncoder();
  for await (const piece of all) yield encoder.encode(decoder.decode(piece, { stream: true }));
}
