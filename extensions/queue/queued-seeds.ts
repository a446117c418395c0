import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { type Job, Queue, QueueEvents } from 'bullmq';
import type { Redis } from 'ioredis';
import { UsageError } from '../../base/usage-error.ts';
import { withoutCredentials } from '../../commands/flags/redis-address.ts';
import {
  resultWithoutRun,
  type SeedRequest,
  type SeedRunner,
} from '../../runner/soak/execution/run-seed.ts';
import { inProject, sourceRenames } from '../../runner/soak/folder/plan-files.ts';
import { relocateRun, renamePaths } from '../../runner/soak/folder/relocate-run.ts';
import type { SoakPlan, SoakRecord } from '../../runner/soak/folder/soak-record.ts';
import { planOfSeed } from '../../runner/soak/scenarios/planned.ts';
import type { SeedEnd } from '../../runner/soak/state/result-of-run.ts';
import { runsIn } from '../../runner/store/run-folder.ts';
import { connect, ping, QUEUE, type SeedJob, type SeedResponse, unpackFiles } from './seed-job.ts';

/** Events contain whole results, so few are kept. A missed event only costs a poll. */
const EVENTS_KEPT = 10;
/** Seeds queued at a time: more than there are workers, but few enough for Redis. */
export const SEEDS_QUEUED = 500;
/** Polling interval for a job that has had no event; wall ms. */
const POLL_MS = 5000;
/** Attempts per seed, so that another worker can take over if one has a full disk. */
const ATTEMPTS = 3;
/** How long to wait for Redis to start; wall ms. */
const TIMEOUT_MS = 30_000;

/** Runs seeds by queueing them for remote workers. */
export class QueuedSeeds implements SeedRunner {
  private readonly queue: Queue<SeedJob, SeedResponse>;
  private readonly events: QueueEvents;
  /** Identifies the soak; unchanged when it is resumed. */
  private readonly soak: string;
  /** With paths relative to the project folder. */
  private readonly plan: SoakPlan;
  /** Callbacks that wait for an event, by job id. */
  private readonly waiting = new Map<string, () => void>();

  private stopped: Promise<undefined> | undefined = undefined;

  private constructor(
    private readonly redis: Redis,
    record: SoakRecord,
  ) {
    this.queue = new Queue(QUEUE, {
      connection: redis,
      streams: { events: { maxLen: EVENTS_KEPT } },
    });
    this.events = new QueueEvents(QUEUE, { connection: redis });
    this.soak = createHash('sha256').update(JSON.stringify(record)).digest('hex').slice(0, 16);
    this.plan = record.plan;
    this.queue.on('error', () => {});
    this.events.on('error', () => {});
    const wake = ({ jobId }: { readonly jobId: string }): void => this.waiting.get(jobId)?.();
    this.events.on('completed', wake).on('failed', wake);
  }

  /** Throws a `UsageError` if Redis does not respond or rejects the password. */
  static async open(url: string, record: SoakRecord): Promise<QueuedSeeds> {
    const redis = connect(url);
    const silence = setTimeout(TIMEOUT_MS, 'silence', { ref: false });
    const answer = await Promise.race([ping(redis, url), silence]);
    if (answer === undefined) return new QueuedSeeds(redis, record);
    redis.disconnect();
    throw new UsageError(
      `--queue: no response from ${withoutCredentials(url)}; is redis-server running there?`,
    );
  }

  workers(): Promise<number> {
    return this.queue.getWorkersCount();
  }

  async run(seed: string, request: SeedRequest): Promise<SeedEnd | undefined> {
    const plan = planOfSeed(this.plan, seed);
    const { limits, keepPassing, timeLeftMs = Number.POSITIVE_INFINITY } = request;
    const { timeoutMs, stop, finish } = limits;
    const jobId = `${this.soak}-${seed}`;
    this.stopped ??= once(stop, 'abort').then(() => undefined);
    // Remote workers do not see an interrupt. They finish the seed, for a resumed soak to collect.
    const isInterrupted = (): boolean => finish?.reason === 'interrupt';
    const finishing = finish && once(finish, 'abort').then(() => undefined);
    const endsAtMs = Date.now() + timeLeftMs;
    const data = {
      seed,
      plan,
      timeoutMs,
      keepPassing,
      ...(Number.isFinite(endsAtMs) && { endsAtMs }),
    };
    while (!stop.aborted && !isInterrupted()) {
      const ends = finishing === undefined || finish?.aborted ? [] : [finishing];
      const job = await Promise.race([this.poll(jobId, data), this.stopped, ...ends]);
      if (job !== undefined) return this.take(job, request);
      if (Date.now() > endsAtMs && (await this.withdraw(jobId))) return undefined;
    }
    return undefined;
  }

  /** Withdraws the seeds that have not started, and disconnects even if Redis is down. */
  async close(): Promise<void> {
    if (this.redis.status === 'ready') {
      for (const jobId of this.waiting.keys()) await this.withdraw(jobId);
    }
    await this.events.close();
    await this.queue.close();
    this.redis.disconnect();
  }

  /** Adds the job if it is missing, waits for an event, and returns the job if it has finished. */
  private async poll(jobId: string, data: SeedJob): Promise<Job | undefined> {
    const news = new Promise<void>((resolve) => this.waiting.set(jobId, resolve));
    await this.queue.add('seed', data, { jobId, attempts: ATTEMPTS });
    let job = await this.queue.getJob(jobId);
    if (job?.finishedOn === undefined) {
      await Promise.race([news, setTimeout(POLL_MS, undefined, { ref: false })]);
      job = await this.queue.getJob(jobId);
    }
    return job?.finishedOn === undefined ? undefined : job;
  }

  private async take(
    job: Job<SeedJob, SeedResponse>,
    { plan, out }: SeedRequest,
  ): Promise<SeedEnd> {
    const { data, failedReason, returnvalue } = job;
    this.waiting.delete(job.id ?? '');
    if (failedReason) {
      const outcome = failedReason.includes('stalled') ? 'killed' : 'crashed';
      return resultWithoutRun(data.seed, plan, out, outcome, failedReason);
    }
    const { end, files, project } = returnvalue;
    const sources = sourceRenames(inProject(data.plan, project), plan);
    unpackFiles(out, files);
    for (const run of runsIn(out)) relocateRun(run, sources);
    // The result is now in the results log, or can be recovered from its files.
    void this.queue.remove(job.id ?? '').catch(() => {});
    return { ...renamePaths(end, sources), runDir: join(out, end.runDir) };
  }

  /** Returns false if a worker has started the seed; the caller then waits for its result. */
  private async withdraw(jobId: string): Promise<boolean> {
    const job = await this.queue.getJob(jobId);
    return (await job?.getState()) === 'waiting' && (await this.queue.remove(jobId)) === 1;
  }
}
