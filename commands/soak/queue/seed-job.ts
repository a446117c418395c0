import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { Redis } from 'ioredis';
import { UsageError } from '../../../runner/settings/usage-error.ts';
import { StoreError } from '../../../runner/store/store-error.ts';
import { TRACE_VERSION } from '../../../runner/store/version.ts';
import type { SeedEnd } from '../run-seed.ts';
import type { SoakPlan } from '../soak-folder.ts';
import { withoutCredentials } from './redis-address.ts';

/**
 * Seeds for workers on any number of machines, through BullMQ on Redis.
 *
 * ```
 *   soak ──▶ queued-seeds.ts ──▶ Redis ──▶ serve-queue.ts ──▶ worker processes
 *     ▲            a job for each seed, its answer                  │
 *     └─────────────────────────────────────────────────────────────┘
 * ```
 *
 * 1. A job has the name of its soak and seed, so that there is one, however often it is added.
 * 2. A worker that is lost leaves its job to another; an answer is taken once, by the soak.
 * 3. A job that Redis forgets is added again.
 */

/** Programs of another trace version have another queue: they would give seeds another run. */
export const QUEUE = `wavetank-${TRACE_VERSION}`;

/** A seed to run. Plain JSON. */
export interface SeedJob {
  readonly seed: string;
  /** With files named from the folder of the project, of which each machine has a copy. */
  readonly plan: SoakPlan;
  /** Wall time for one worker process, in ms. */
  readonly timeoutMs: number;
  /** Whether the files of a run that passes are wanted too. */
  readonly keepPassing: boolean;
}

export interface SeedResponse {
  /** `runDir` is relative to the folder of the files. */
  readonly end: SeedEnd;
  readonly files: readonly PackedFile[];
  /** The folder of the project on that machine. */
  readonly project: string;
}

/** A connection that outlives the server: it answers requests when it is back. */
export function connect(url: string): Redis {
  const redis = new Redis(url, { maxRetriesPerRequest: null });
  // The caller that waits for an answer reports it; without a listener it would be printed.
  redis.on('error', () => {});
  return redis;
}

/** Waits until the server answers. Throws a `UsageError` if it refuses the name or password. */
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

/** Larger files stay away: the seed's command gives them again. */
const FILE_BYTES_MAX = 32 * 1024 * 1024;

export interface PackedFile {
  /** Relative to the folder packed. */
  readonly path: string;
  /** Gzip, in base64. */
  readonly content: string;
}

export function packFiles(folder: string): PackedFile[] {
  return readdirSync(folder, { recursive: true }).flatMap((name) => {
    const path = String(name);
    const file = join(folder, path);
    const stats = statSync(file);
    if (!stats.isFile() || stats.size > FILE_BYTES_MAX) return [];
    const content = gzipSync(new Uint8Array(readFileSync(file))).toString('base64');
    return [{ path, content }];
  });
}

/** Unpacks files into a folder; none of them leaves it. */
export function unpackFiles(folder: string, files: readonly PackedFile[]): void {
  for (const { path, content } of files) {
    const target = resolve(folder, path);
    if (!target.startsWith(resolve(folder) + sep))
      throw new Error(`${path} leads out of ${folder}`);
    StoreError.guard(target, () => {
      mkdirSync(dirname(target), { recursive: true });
      const packed = new Uint8Array(Buffer.from(content, 'base64'));
      writeFileSync(target, new Uint8Array(gunzipSync(packed)));
    });
  }
}
