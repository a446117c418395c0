import { readFileSync, statSync } from 'node:fs';
import { posix } from 'node:path';
import { Readable } from 'node:stream';
import { createGunzip, gunzipSync } from 'node:zlib';
import { unzipSync } from 'fflate';
import { extract } from 'tar-stream';
import { UsageError } from '../../base/usage-error.ts';
import { textChunks } from '../../commands/check/history-files.ts';
import { whyUnread } from '../../runner/settings/read-text.ts';

export interface LogFile {
  /** A member of an archive is named like a file in a folder: `logs.zip/tidb.log`. */
  readonly name: string;
  /** Its text as UTF-8. */
  chunks(): AsyncIterable<Uint8Array>;
}

/** The bytes of a file, which are extracted only when they are needed. */
type Content = () => Uint8Array;

const CHUNK_BYTES = 2 ** 20;
/** Archives are extracted in memory. The limit is on all levels of nesting together. */
const MAX_EXTRACTED_BYTES = 2 ** 30;
const MAX_NESTING = 8;

export function isArchive(file: string): boolean {
  return /\.(zip|tar|tgz|tar\.gz)$/i.test(file);
}

/**
 * Lists the files in an archive. TiDB Dashboard exports a ZIP with another ZIP for each server.
 * The total size is checked before any log is extracted.
 */
export async function filesInArchive(file: string): Promise<LogFile[]> {
  const archive = new Archive(file);
  try {
    if (statSync(file).size > MAX_EXTRACTED_BYTES) throw archive.tooLarge();
    await archive.add(file, () => readFileSync(file), 0);
    return archive.files;
  } catch (error) {
    throw usageError(file, error);
  }
}

class Archive {
  readonly files: LogFile[] = [];
  private remainingBytes = MAX_EXTRACTED_BYTES;

  constructor(private readonly file: string) {}

  tooLarge(): UsageError {
    return new UsageError(
      `${this.file} exceeds the limit of 1 GiB for an archive: extract it first`,
    );
  }

  async add(name: string, content: Content, depth: number): Promise<void> {
    if (depth > MAX_NESTING) {
      throw new UsageError(`${this.file} exceeds the limit of ${MAX_NESTING} nested archives`);
    }
    // macOS adds files with the metadata of each file.
    if (depth > 0 && posix.basename(name).startsWith('._')) return;
    const inner = name.replace(/\.tgz$/i, '.tar').replace(/\.gz$/i, '');
    if (inner === name) return this.addPlain(name, name, content, depth);
    const compressed = content();
    await this.reserveGzip(compressed);
    // A compressed log is decompressed as a stream, when it is read.
    if (!/\.(?:zip|tar)$/i.test(inner)) this.addLog(inner, () => compressed);
    else await this.addPlain(name, inner, () => gunzipSync(compressed), depth + 1);
  }

  /** @param plainName without the extension of its compression */
  private async addPlain(name: string, plainName: string, content: Content, depth: number) {
    if (/\.zip$/i.test(plainName)) await this.addZip(name, content(), depth);
    else if (/\.tar$/i.test(plainName)) await this.addTar(name, content(), depth);
    else this.addLog(name, content);
  }

  private addLog(name: string, content: Content): void {
    this.files.push({ name, chunks: () => textChunks(name, chunksOf(name, content)) });
  }

  private async addZip(archive: string, zip: Uint8Array, depth: number): Promise<void> {
    const names = new Set<string>();
    unzipSync(zip, {
      filter: ({ name, originalSize }) => {
        this.reserve(originalSize);
        if (originalSize > 0) names.add(name);
        return false;
      },
    });
    for (const name of names) {
      const content = () => unzipSync(zip, { filter: (each) => each.name === name })[name];
      await this.add(memberOf(archive, name), () => content() as Uint8Array, depth + 1);
    }
  }

  private async addTar(archive: string, tar: Uint8Array, depth: number): Promise<void> {
    const members = extract();
    members.end(tar);
    for await (const member of members) {
      const { name, type, size } = member.header;
      const parts: Uint8Array[] = [];
      for await (const part of member) parts.push(part as Uint8Array);
      if (type === 'file' && size > 0)
        await this.add(memberOf(archive, name), () => Buffer.concat(parts), depth + 1);
    }
  }

  /** The trailer has only the size of the last member modulo 4 GiB, so the rest is counted. */
  private async reserveGzip(compressed: Uint8Array): Promise<void> {
    const trailer = Buffer.from(compressed.subarray(-4)).readUInt32LE();
    // Deflate compresses by a factor of at most 1032; a larger size is that of a truncated file.
    if (trailer > this.remainingBytes && trailer <= compressed.length * 1032) throw this.tooLarge();
    const gunzip = Readable.from([compressed]).pipe(createGunzip({ chunkSize: CHUNK_BYTES }));
    for await (const chunk of gunzip as AsyncIterable<Uint8Array>) this.reserve(chunk.length);
  }

  private reserve(size: number): void {
    this.remainingBytes -= size;
    if (this.remainingBytes < 0) throw this.tooLarge();
  }
}

/** Servers name their logs alike, so only the enclosing archive may tell two of them apart. */
function memberOf(archive: string, name: string): string {
  return `${archive}/${name.replace(/^\.?\//, '')}`;
}

async function* chunksOf(name: string, content: Content): AsyncGenerator<Uint8Array> {
  let bytes: Uint8Array;
  try {
    bytes = content();
  } catch (error) {
    throw usageError(name, error);
  }
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES) yield bytes.subarray(at, at + CHUNK_BYTES);
}

function usageError(file: string, error: unknown): UsageError {
  if (error instanceof UsageError) return error;
  const isSystemError = error instanceof Error && 'syscall' in error;
  return new UsageError(
    isSystemError ? whyUnread(file, error) : `${file} is damaged: export it again`,
  );
}
