import { SqlError } from '../../shared/errors.ts';
import { fire, fires } from '../../shared/fault-points.ts';
import { removeFrom } from '../../shared/remove-from.ts';
import { Channel, Gate, type Task, type Wait } from '../../sim/index.ts';
import type { Chunk } from '../chunk.ts';
import type { ReplicaRead, ScanCursor, ScanSpec } from '../transaction.ts';
import type { TxnClient } from '../txn/client.ts';
import { type CopResponse, CopScan, type DataResponse } from './cop-scan.ts';
import { type CopTask, type LocatedRanges, locateRanges } from './cop-task.ts';
import { CopWorker } from './cop-worker.ts';

/**
 * Returns the rows of a scan chunk by chunk. Holds one decoded response at a time and releases it
 * when the next arrives. Columns are passed through without copying. Source: TiDB
 * `distsql.selectResult`.
 */
export class SelectResult implements ScanCursor {
  private readonly scan: CopScan;
  private readonly iterator: CopIterator;
  /** Bytes of the response returned last. */
  private size = 0;

  /** @param weight `tidb_backoff_weight` */
  constructor(client: TxnClient, spec: ScanSpec, replica: ReplicaRead, weight?: number) {
    this.scan = new CopScan(client, spec, replica, weight);
    this.iterator = new CopIterator(this.scan);
  }

  *next(): Wait<Chunk | undefined> {
    const { scan } = this;
    const { world } = scan.process;
    for (;;) {
      const beganUs = world.nowUs;
      const response = yield* this.iterator.next();
      scan.release(this.size);
      this.size = 0;
      if (response === undefined && !scan.closed) {
        scan.responses?.read(undefined);
        scan.watch?.exhausted();
      }
      if (response === undefined) return undefined;
      const { reply, details, encoded } = response;
      this.size = encoded;
      if (!scan.charge(encoded)) yield* scan.act();
      if (!scan.closed) scan.responses?.read(reply);
      if (reply.error !== undefined) throw new SqlError(reply.error.code, reply.error.message);
      scan.reader?.consumed({ reply, details, copUs: world.nowUs - beganUs });
      scan.watch?.returned(reply.rows);
      if (reply.rows > 0) return { columns: reply.columns, length: reply.rows };
    }
  }

  close(): void {
    this.iterator.close();
  }
}

/** Interval at which a waiting reader checks whether its statement was killed, µs. */
const KILL_POLL_US = 3_000_000;
/** For fault points: the tasks that share the ranges of a scan, and the rows of a first page. */
const TINY_TASKS = 4;
const TINY_PAGE_ROWS = 4;

/**
 * Iterates over the responses of one scan. The constructor starts the work: the sender dispatches
 * tasks while it has tokens, workers send them to the regions, and responses wait in a channel
 * until they are read. See `index.ts`. Source: TiDB `copIterator`.
 */
class CopIterator {
  private tasks: readonly CopTask[] = [];
  /** Index of the task being read in an ordered scan. */
  private current = 0;
  /** Each task in flight needs a token; a destroyed one is never returned. TiDB's `sendRate`. */
  private tokens = 0;
  private tokensOut = 0;
  /** The sender, while it waits for a token. */
  private sender: Task | undefined = undefined;
  private queue: Channel<CopTask> | undefined = undefined;
  private shared: Channel<CopResponse> | undefined = undefined;
  private launched = false;
  private failure: SqlError | undefined = undefined;
  private readonly whenLaunched = new Gate();
  /** The response returned last was the final one. */
  private last = false;

  constructor(private readonly scan: CopScan) {
    scan.client.copWorkers++;
    scan.process.spawn(this.launch(), (error) => {
      scan.client.copWorkers--;
      if (error === undefined) return;
      if (!(error instanceof SqlError)) throw error;
      this.failure = error;
      this.markLaunched();
    });
  }

  /** Returns the next data response, or undefined at the end. Rethrows a worker's error. */
  *next(): Wait<DataResponse | undefined> {
    const { scan } = this;
    if (!this.launched) yield* this.whenLaunched.wait(scan.process);
    if (this.failure !== undefined) throw this.failure;
    for (;;) {
      const channel = this.shared ?? this.tasks[this.current]?.channel;
      if (channel === undefined || this.endsEarly(channel)) break;
      const response = yield* this.receive(channel);
      scan.hasFailed ||= response?.kind === 'error';
      if (response?.kind === 'error') throw response.error;
      if (response?.kind === 'data') {
        scan.client.checkVisible(scan.spec.readTs);
        this.last = response.last;
        return response;
      }
      // Tasks that share a channel end with `fin`; a task's own channel is closed instead.
      if (response === undefined && (this.shared !== undefined || scan.closed)) break;
      this.taskRead();
    }
    scan.end(scan.closed ? 0 : this.tokensOut);
    return undefined;
  }

  /**
   * Shortcut that ends a single-task scan after its final response. It does not apply if the worker
   * would block on sending `fin`, or if the reader must first notice a KILL.
   */
  private endsEarly(channel: Channel<CopResponse>): boolean {
    if (!this.last || channel.capacity === 0) return false;
    if (this.scan.reader?.interruption.error !== undefined) return false;
    this.last = false;
    this.taskRead();
    channel.abandon();
    return true;
  }

  /** Stops the workers and releases all tokens and memory. */
  close(): void {
    const { bugs } = this.scan.client;
    if (bugs.has('mem.cancelNotPropagated')) return;
    this.scan.close();
    this.sender?.resume(undefined);
    this.queue?.abandon();
    if (bugs.has('mem.goroutineStuckInSend')) return;
    this.shared?.abandon();
    for (const { channel } of this.tasks) channel.abandon();
  }

  /** Builds the tasks, starts the workers and becomes the sender. Runs a single task itself. */
  private *launch(): Wait<void> {
    const { client, spec } = this.scan;
    const { ranges, descending } = spec;
    const isTiny = ranges.length > 1 && fires(client.process.world, 'copr.tiny-task');
    const perTask = isTiny ? Math.ceil(ranges.length / TINY_TASKS) : undefined;
    const parts = yield* locateRanges(client.sender.regions, ranges, descending, perTask);
    if (this.scan.closed) return;
    const concurrency = this.prepare(parts);
    this.markLaunched();
    const [only] = this.tasks;
    if (only === undefined || this.tasks.length > 1) return yield* this.sendTasks(concurrency);
    // A single task needs no sender or task queue; the difference is not observable.
    this.tokensOut++;
    yield* new CopWorker(this.scan, true).runTask(only);
    this.shared?.close();
  }

  private markLaunched(): void {
    this.launched = true;
    this.whenLaunched.open();
  }

  /** Creates the state that sender and workers share; returns the number of workers. */
  private prepare(parts: readonly LocatedRanges[]): number {
    const { process, spec, settings, action, pages, reader } = this.scan;
    const profile = reader?.memory.profile.coprocessor;
    const maxConcurrency = spec.serial === true ? 1 : settings.concurrency;
    let concurrency = Math.max(1, Math.min(maxConcurrency, parts.length));
    if (spec.keepOrder) {
      concurrency = Math.min(concurrency, profile?.orderedConcurrency ?? concurrency);
    } else {
      const capacity = settings.rateLimitAction ? 2 * concurrency : concurrency;
      this.shared = new Channel(process, profile?.handsOver === true ? 0 : capacity);
    }
    this.tokens = spec.keepOrder ? 2 * concurrency : concurrency;
    action?.setTokens(this.tokens);
    const capacity = profile?.orderedRoom ?? 2;
    const tiny = pages && fire(process.world, 'copr.tiny-page');
    const pageSize = tiny ? 1 + tiny.rng.nextInt(TINY_PAGE_ROWS) : pages?.first;
    this.tasks = parts.map(({ region, ranges }) => ({
      region,
      ranges,
      channel: this.shared ?? new Channel(process, capacity),
      pageSize,
    }));
    return concurrency;
  }

  /** Starts the workers and dispatches the tasks in order, one per token. */
  private *sendTasks(concurrency: number): Wait<void> {
    const { scan } = this;
    const queue = new Channel<CopTask>(scan.process, 1);
    this.queue = queue;
    let running = concurrency;
    scan.client.copWorkers += concurrency;
    for (let i = concurrency; i > 0; i--) {
      scan.process.spawn(new CopWorker(scan, false).run(queue), (error) => {
        if (error !== undefined) throw error;
        scan.client.copWorkers--;
        if (--running === 0) this.shared?.close();
      });
    }
    for (const task of this.tasks) {
      if (!scan.closed && this.tokensOut === this.tokens) {
        this.sender = scan.process.world.currentTask();
        yield;
        this.sender = undefined;
      }
      if (scan.closed) break;
      this.tokensOut++;
      if (!(yield* queue.send(task))) break;
    }
    queue.close();
  }

  /** Returns a finished task's token to the sender, unless the rate-limit action destroys it. */
  private taskRead(): void {
    const { closed, action, client } = this.scan;
    this.current++;
    if (closed) return;
    const lost = client.bugs.has('mem.rateLimit.tokenNotReturned') && action?.hasActed === true;
    if (action?.taskRead() === false || lost) return;
    if (--this.tokensOut < 0) throw new Error('a token was returned that was never taken');
    this.sender?.resume(undefined);
  }

  private *receive(channel: Channel<CopResponse>): Wait<CopResponse | undefined> {
    const stopListening = this.listen(channel);
    const response = yield* channel.receive();
    stopListening?.();
    if (response?.kind === 'data') this.scan.release(response.bytes);
    return response;
  }

  /**
   * TiDB's reader polls for KILL while it waits. This one is notified instead and reacts at the
   * time of the next poll, which costs nothing when there is no KILL.
   */
  private listen(channel: Channel<CopResponse>): (() => void) | undefined {
    const interruption = this.scan.reader?.interruption;
    if (interruption === undefined || channel.length + channel.blocked > 0) return undefined;
    const { process } = this.scan;
    const sinceUs = process.world.nowUs;
    let waiting = true;
    const onKill = (): void => {
      const { error } = interruption;
      const pastUs = (process.world.nowUs - sinceUs) % KILL_POLL_US;
      process.after(KILL_POLL_US - pastUs, () => {
        if (waiting) channel.interrupt({ kind: 'error', error });
      });
    };
    if (interruption.error !== undefined) onKill();
    interruption.listeners ??= [];
    const { listeners } = interruption;
    listeners.push(onKill);
    return () => {
      waiting = false;
      removeFrom(listeners, onKill);
    };
  }
}
