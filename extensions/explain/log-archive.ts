import { readFileSync, statSync } from 'node:fs';
import { Readable } from 'node:stream';
import { createGunzip, gunzipSync } from 'node:zlib';
import { unzipSync } from 'fflate';
import { UsageError } from '../../base/usage-error.ts';
import { textChunks } from '../../commands/check/history-files.ts';
import { whyUnread } from '../../runner/settings/read-text.ts';

export interface LogFile {
  readonly name: string;
  /** Its text as UTF-8. */
  chunks(): AsyncIterable<Uint8Array>;
}

const CHUNK_BYTES = 2 ** 20;
/** Archives are extracted in memory. The limit is on all levels of nesting together. */
const MAX_EXTRACTED_BYTES = 2 ** 30;
const MAX_NESTING = 8;
const TAR_BLOCK = 512;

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

  async add(name: string, content: () => Uint8Array, depth: number): Promise<void> {
    if (depth > MAX_NESTING) {
      throw new UsageError(`${this.file} exceeds the limit of ${MAX_NESTING} nested archives`);
    }
    if (/\.zip$/i.test(name)) await this.addZip(content(), depth);
    else if (/\.tar$/i.test(name)) await this.addTar(content(), depth);
    else if (/\.t?gz$/i.test(name)) {
      const compressed = content();
      await this.reserveGzip(compressed);
      const inner = name.replace(/\.tgz$/i, '.tar').replace(/\.gz$/i, '');
      if (/\.(?:zip|tar|gz)$/i.test(inner)) {
        await this.add(inner, () => gunzipSync(compressed), depth + 1);
      } else this.addLog(inner, () => compressed);
    } else this.addLog(name, content);
  }

  private addLog(name: string, content: () => Uint8Array): void {
    // macOS adds files with the metadata of each file.
    if (/(?:^|\/)\._/.test(name)) return;
    this.files.push({ name, chunks: () => textChunks(name, chunksOf(name, content)) });
  }

  private async addZip(zip: Uint8Array, depth: number): Promise<void> {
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
      await this.add(name, () => content() as Uint8Array, depth + 1);
    }
  }

  /** Each file follows a header block with its name, its size in octal and its type. */
  private async addTar(tar: Uint8Array, depth: number): Promise<void> {
    for (let at = 0; (tar[at] ?? 0) !== 0; ) {
      const header = Buffer.from(tar.subarray(at, at + TAR_BLOCK)).toString('latin1');
      const size = Number.parseInt(header.slice(124, 136), 8);
      if (!(size >= 0)) throw new Error('not a tar header');
      const from = at + TAR_BLOCK;
      const [name = ''] = header.slice(0, 100).split('\0');
      const isFile = header[156] === '0' || header[156] === '\0';
      if (isFile && size > 0)
        await this.add(name, () => tar.subarray(from, from + size), depth + 1);
      at = from + Math.ceil(size / TAR_BLOCK) * TAR_BLOCK;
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

async function* chunksOf(name: string, content: () => Uint8Array): AsyncGenerator<Uint8Array> {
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
