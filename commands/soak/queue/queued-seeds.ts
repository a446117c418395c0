import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { type Job, Queue, QueueEvents } from 'bullmq';
import type { Redis } from 'ioredis';
import { UsageError } from '../../../runner/settings/usage-error.ts';
import { runsIn } from '../../../runner/store/run-folder.ts';
import { inProject, sourceRenames } from '../plan-files.ts';
import { relocateRun, renamePaths } from '../relocate-run.ts';
import { resultWithoutRun, type SeedEnd, type SeedRequest, type SeedRunner } from '../run-seed.ts';
import type { SoakPlan, SoakRecord } from '../soak-folder.ts';
import { withoutCredentials } from './redis-address.ts';
import { connect, ping, QUEUE, type SeedJob, type SeedResponse, unpackFiles } from './seed-job.ts';

/** Events carry whole results, and one that is gone before it is read costs a look. */
const EVENTS_KEPT = 10;
/** Seeds in the queue at a time: more than there are workers, few enough for Redis. */
export const SEEDS_QUEUED = 500;
/** Time between two looks at a seed of which no event arrives; wall ms. */
const POLL_MS = 5000;
/** Attempts at a seed: a machine may have no space left; then others try. */
const ATTEMPTS = 3;
/** Time that a server has to start; wall ms. */
const TIMEOUT_MS = 30_000;

/** Has seeds run by the workers that take them from a queue. */
export class QueuedSeeds implements SeedRunner {
  private readonly queue: Queue<SeedJob, SeedResponse>;
  private readonly events: QueueEvents;
  /** Names the soak; the same when it goes on. */
  private readonly soak: string;
  /** As machines with another project folder understand it. */
  private readonly plan: SoakPlan;
  /** Waiting for news of a job, by its id. */
  private readonly waiting = new Map<string, () => void>();

  private stopped: Promise<undefined> | undefined = undefined;
  /** When seeds that no worker has begun are taken back; wall ms. */
  private readonly untilMs: number;

  private constructor(
    private readonly redis: Redis,
    record: SoakRecord,
    forMs: number,
  ) {
    this.untilMs = performance.now() + forMs;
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

  /**
   * Throws a `UsageError` if nothing answers at this address, or the server refuses the password.
   *
   * @param forMs no seed is begun after so much wall time
   */
  static async open(
    url: string,
    record: SoakRecord,
    forMs = Number.POSITIVE_INFINITY,
  ): Promise<QueuedSeeds> {
    const redis = connect(url);
    const silence = setTimeout(TIMEOUT_MS, 'silence', { ref: false });
    const answer = await Promise.race([ping(redis, url), silence]);
    if (answer === undefined) return new QueuedSeeds(redis, record, forMs);
    redis.disconnect();
    throw new UsageError(
      `--queue: no answer from ${withoutCredentials(url)}; is redis-server running there?`,
    );
  }

  workers(): Promise<number> {
    return this.queue.getWorkersCount();
  }

  async run(seed: string, order: SeedRequest): Promise<SeedEnd | undefined> {
    const { plan } = this;
    const { limits, keepPassing } = order;
    const { timeoutMs, stop } = limits;
    const jobId = `${this.soak}-${seed}`;
    this.stopped ??= once(stop, 'abort').then(() => undefined);
    while (!stop.aborted) {
      const data = { seed, plan, timeoutMs, keepPassing };
      const job = await Promise.race([this.poll(jobId, data), this.stopped]);
      if (job !== undefined) return this.take(job, order);
      if (performance.now() > this.untilMs && (await this.withdraw(jobId))) return undefined;
    }
    return undefined;
  }

  /** Ends the connections, be the server there or not. Removes the seeds that no worker took. */
  async close(): Promise<void> {
    if (this.redis.status === 'ready') {
      for (const jobId of this.waiting.keys()) await this.withdraw(jobId);
    }
    await this.events.close();
    await this.queue.close();
    this.redis.disconnect();
  }

  /** Puts the job there if it is not, waits for news, and gives it if it has ended. */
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
    const sources = sourceRenames(inProject(this.plan, project), plan);
    unpackFiles(out, files);
    for (const run of runsIn(out)) relocateRun(run, sources);
    // From here on it is in the ledger, or taken up from its files.
    void this.queue.remove(job.id ?? '').catch(() => {});
    return { ...renamePaths(end, sources), runDir: join(out, end.runDir) };
  }

  /** Whether no worker had begun the seed. If one had, the caller waits for its answer. */
  private async withdraw(jobId: string): Promise<boolean> {
    const job = await this.queue.getJob(jobId);
    return (await job?.getState()) === 'waiting' && (await this.queue.remove(jobId)) === 1;
  }
}
