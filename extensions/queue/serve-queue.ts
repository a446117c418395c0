import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { relative } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { type Job, WaitingError, Worker } from 'bullmq';
import { UsageError } from '../../base/usage-error.ts';
import { isThere } from '../../runner/settings/read-text.ts';
import { LEAST_SEED_MS } from '../../runner/soak/execution/batches.ts';
import { runSeed } from '../../runner/soak/execution/run-seed.ts';
import { filesOf, inProject } from '../../runner/soak/folder/plan-files.ts';
import { removeOwn } from '../../runner/store/claim/own-files.ts';
import { temporaryFolder } from '../../runner/store/claim/temporary-folders.ts';
import { setLongTimeout } from '../../runner/worker/long-timer.ts';
import type { FinishReason } from '../../runner/worker/task.ts';
import { WorkerPool } from '../../runner/worker/worker-pool.ts';
import type { WorkerProgram } from '../../runner/worker/worker-process.ts';
import { connect, packFiles, ping, QUEUE, type SeedJob, type SeedResponse } from './seed-job.ts';

/** A worker that does not renew its lock for this long loses the seed to another; wall ms. */
const LOCK_MS = 10_000;
/** A seed is abandoned after losing this many workers, because it may be what crashes them. */
const LOSSES_MAX = 3;

/** Time that Redis gets to take the last results when the worker stops; wall ms. */
const CLOSE_MS = 3000;

export interface QueueService {
  readonly url: string;
  readonly jobs: number;
  readonly program: WorkerProgram;
  /** When aborted, the running seeds are left to other workers. */
  readonly stop: AbortSignal;
  readonly done: (seed: string, outcome: string) => void;
  readonly lockMs?: number;
}

/**
 * Runs seeds from a queue until stopped, waiting indefinitely for Redis to start. Throws a
 * `UsageError` if a source file of a soak is missing on this machine; its seeds are left to other
 * workers.
 */
export async function serveQueue(service: QueueService): Promise<void> {
  const { url, jobs, program, stop, lockMs = LOCK_MS } = service;
  const redis = connect(url);
  const stopped = stop.aborted ? Promise.resolve() : once(stop, 'abort');
  await Promise.race([ping(redis, url), stopped]);
  if (stop.aborted) return redis.disconnect();
  const pool = new WorkerPool(program);
  const project = process.cwd();
  const fatal = new AbortController();
  const running = new Set<Promise<unknown>>();
  const worker = new Worker<SeedJob, SeedResponse>(QUEUE, (job, token) => handle(job, token), {
    connection: redis,
    concurrency: jobs,
    lockDuration: lockMs,
    stalledInterval: lockMs / 2,
    // BullMQ does not count the first stall.
    maxStalledCount: LOSSES_MAX - 1,
  });
  worker.on('error', () => {});

  async function handle(job: Job<SeedJob, SeedResponse>, token?: string): Promise<SeedResponse> {
    const run = runJob(job.data);
    running.add(run);
    const response = await run.finally(() => running.delete(run));
    if (response !== undefined) return response;
    await job.moveToWait(token);
    throw new WaitingError();
  }

  /** Undefined if the seed is left to another worker. */
  async function runJob(job: SeedJob): Promise<SeedResponse | undefined> {
    const { seed, timeoutMs, keepPassing, endsAtMs = Number.POSITIVE_INFINITY } = job;
    const plan = inProject(job.plan, project);
    const missing = filesOf(plan).find((file) => !isThere(file));
    if (missing !== undefined) {
      fatal.abort(new UsageError(`no file ${missing}: start the worker in a copy of the project`));
      return undefined;
    }
    const out = temporaryFolder('seed');
    const finish = new AbortController();
    const leftMs = Math.max(LEAST_SEED_MS, endsAtMs - Date.now());
    const cancelDeadline = setLongTimeout(
      () => finish.abort('wall-time' satisfies FinishReason),
      leftMs,
    );
    try {
      const limits = { timeoutMs, stop, finish: finish.signal };
      const end = await runSeed(seed, { plan, pool, limits, out, keepPassing });
      if (end === undefined) return undefined;
      service.done(seed, end.outcome);
      const kept = keepPassing || end.outcome !== 'valid';
      const files = kept && existsSync(out) ? packFiles(out) : [];
      return { end: { ...end, runDir: relative(out, end.runDir) }, files, project };
    } finally {
      cancelDeadline();
      removeOwn(out);
    }
  }

  await Promise.race([stopped, once(fatal.signal, 'abort')]);
  const closed = worker.close();
  await Promise.allSettled(running);
  // Closing waits for Redis. Without it, the locks expire and other workers repeat these seeds.
  const timer = new AbortController();
  await Promise.race([closed, setTimeout(CLOSE_MS, undefined, { signal: timer.signal })]);
  timer.abort();
  await pool.close();
  redis.disconnect();
  fatal.signal.throwIfAborted();
}
