import { mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { Redis } from 'ioredis';
import { UsageError } from '../../base/usage-error.ts';
import { withoutCredentials } from '../../commands/flags/redis-address.ts';
import type { SoakPlan } from '../../runner/soak/folder/soak-record.ts';
import type { SeedEnd } from '../../runner/soak/state/result-of-run.ts';
import { FILE_LIST } from '../../runner/store/claim/file-list.ts';
import { createOwn } from '../../runner/store/claim/own-files.ts';
import { StoreError } from '../../runner/store/store-error.ts';
import { TRACE_VERSION } from '../../runner/store/version.ts';

/**
 * Distributes seeds to workers on any number of machines, using BullMQ on Redis.
 *
 * ```
 *   soak ──▶ queued-seeds.ts ──▶ Redis ──▶ serve-queue.ts ──▶ worker processes
 *     ▲            a job for each seed, its answer                  │
 *     └─────────────────────────────────────────────────────────────┘
 * ```
 *
 * 1. The job id consists of the soak and the seed, so adding a job is idempotent.
 * 2. The job of a lost worker goes to another worker; the soak records each result once.
 * 3. A job that Redis loses is added again.
 */

/** One queue per trace version, because the same seed gives a different run in another version. */
export const QUEUE = `wavetank-${TRACE_VERSION}`;

/** A seed to run. Plain JSON. */
export interface SeedJob {
  readonly seed: string;
  /** Paths are relative to the project folder, of which each machine has a copy. */
  readonly plan: SoakPlan;
  /** Wall time limit for one run, in ms. */
  readonly timeoutMs: number;
  /** When the soak's `--for` expires, in ms since 1970; absent without a limit. */
  readonly endsAtMs?: number;
  /** Whether to also return the files of a run that passes. */
  readonly keepPassing: boolean;
}

export interface SeedResponse {
  /** `runDir` is relative to the folder of the files. */
  readonly end: SeedEnd;
  readonly files: readonly PackedFile[];
  /** The project folder on the worker's machine. */
  readonly project: string;
}

/** A connection that survives a Redis restart: requests wait until it has reconnected. */
export function connect(url: string): Redis {
  const redis = new Redis(url, { maxRetriesPerRequest: null });
  // Callers report connection errors; without a listener ioredis would print them.
  redis.on('error', () => {});
  return redis;
}

/** Waits until Redis responds. Throws a `UsageError` if it rejects the credentials. */
export async function ping(redis: Redis, url: string): Promise<void> {
  try {
    await redis.ping();
  } catch (error) {
    redis.disconnect();
    const answer = error instanceof Error ? error.message : String(error);
    throw new UsageError(
      `--queue: ${withoutCredentials(url)} refuses the connection (${answer}); ` +
        'give its password as in redis://:password@host:6379',
    );
  }
}

/** Larger files are not transferred; the seed's command reproduces them. */
const FILE_BYTES_MAX = 32 * 1024 * 1024;

export interface PackedFile {
  /** Relative to the packed folder. */
  readonly path: string;
  /** Gzip, in base64. */
  readonly content: string;
}

export function packFiles(folder: string): PackedFile[] {
  return readdirSync(folder, { recursive: true }).flatMap((name) => {
    const path = String(name);
    const file = join(folder, path);
    const stats = statSync(file);
    if (!stats.isFile() || basename(path) === FILE_LIST || stats.size > FILE_BYTES_MAX) return [];
    const content = gzipSync(new Uint8Array(readFileSync(file))).toString('base64');
    return [{ path, content }];
  });
}

/** Unpacks files into a folder. Throws if a path points outside it. */
export function unpackFiles(folder: string, files: readonly PackedFile[]): void {
  // The record of a run comes before its subfolders, so that their files join the list of the run.
  const depthOf = ({ path }: PackedFile): number => path.split(/[/\\]/).length;
  for (const { path, content } of files.toSorted((a, b) => depthOf(a) - depthOf(b))) {
    const target = resolve(folder, path);
    if (!target.startsWith(resolve(folder) + sep)) throw new Error(`${path} is outside ${folder}`);
    const bytes = StoreError.guard(target, () => {
      mkdirSync(dirname(target), { recursive: true });
      return gunzipSync(new Uint8Array(Buffer.from(content, 'base64')));
    });
    createOwn(target, new Uint8Array(bytes));
  }
}
