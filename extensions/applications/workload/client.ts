import { SECOND_US } from '../../../base/time-units.ts';
import type { CaseContext, CaseRandom } from '../../../cases/index.ts';
import type { Op } from '../../../checker/history.ts';
import type { AppRequest } from '../definition.ts';
import { snapshot } from '../link/snapshot.ts';
import type { Activity } from '../sql/statement.ts';
import type { Instance, StartedProcess } from './instance.ts';
import type { Observations } from './observations.ts';
import type { Recovery } from './recovery/recovery.ts';
import type { RequestAttempt } from './recovery/request-kind.ts';

/** Minimum pause of a client: during the faults, and while it still fails after them. */
const PAUSE_MIN_US = 1000;
const RETRY_US = SECOND_US / 2;
/** Time after the heal until which a client moves on to another instance. */
const VISITS_US = 200 * SECOND_US;
const ERROR_CHARS = 300;

/** A request that has been sent. */
export interface SentRequest {
  readonly f: string;
  readonly value: unknown;
  readonly invokedAtUs: number;
  readonly activity: Activity;
}

export interface AppClientOptions<App> {
  readonly number: number;
  /** Its own, and then those without a client, which it visits after the heal. */
  readonly instances: readonly Instance<App>[];
  /** Only the first client of an instance continues until every kind of request has worked. */
  readonly isFirst: boolean;
  readonly recovery: Recovery;
  readonly pauseUs: number;
  readonly observations: Observations;
  nextRequest(random: CaseRandom): AppRequest<App>;
}

interface Ending {
  readonly outcome: Op['outcome'];
  readonly result?: unknown;
  readonly error?: string;
}

/** Sends one request at a time to its instance, until that has recovered from the faults. */
export class AppClient<App> {
  /** The request that it waits for. */
  pending: SentRequest | undefined = undefined;
  /** Its latest request, if that one threw. */
  failure: RequestAttempt | undefined = undefined;
  /** Requests that it has sent since the heal. */
  attempts = 0;
  hasRecovered = false;
  instance: Instance<App>;
  private isStopped = false;

  constructor(
    private readonly ctx: CaseContext,
    readonly options: AppClientOptions<App>,
  ) {
    this.instance = options.instances[0] as Instance<App>;
  }

  async run(): Promise<void> {
    const { ctx, options } = this;
    const random = ctx.rng(`app/client-${options.number}`);
    const { recovery } = options;
    for (const instance of options.instances) {
      Object.assign(this, { instance, hasRecovered: false, attempts: 0 });
      while (!this.hasRecovered || (options.isFirst && recovery.needsRequests(instance.name))) {
        const leastUs = ctx.nowUs() >= recovery.healedUs ? RETRY_US : PAUSE_MIN_US;
        const isExtra = this.hasRecovered || instance !== options.instances[0];
        const pauseUs = isExtra ? RETRY_US : options.pauseUs;
        await ctx.sleepUs(Math.max(leastUs, random.nextInt(2 * pauseUs + 1)));
        if (this.isStopped || ctx.stopping()) return;
        const { running } = instance;
        if (running !== undefined) await this.send(options.nextRequest(random), running);
      }
      // The next one would have too little time.
      if (ctx.nowUs() - recovery.healedUs > VISITS_US) return;
    }
  }

  /** Sends no more requests, and records the pending one with an unknown outcome. */
  stop(): void {
    this.isStopped = true;
    if (this.pending) this.record(this.pending, { outcome: 'info', error: 'no response' });
  }

  private async send(
    request: AppRequest<App>,
    { process, app, host }: StartedProcess<App>,
  ): Promise<void> {
    const { f, value = null } = request;
    const activity = { name: f, instance: process.name, statements: [], calls: [] };
    const sent = { f, value, invokedAtUs: this.ctx.nowUs(), activity };
    const isAfterHeal = sent.invokedAtUs >= this.options.recovery.healedUs;
    if (isAfterHeal) this.attempts++;
    this.pending = sent;
    // The history outlives the process, and with it the objects of the application.
    const isRemote = (part: unknown): boolean => process.child?.isRemote(part) === true;
    const ending = await process
      .call(async () => endingOf(snapshot(await request.perform(app, host), isRemote)), activity)
      .catch((error: unknown): Ending => ({ outcome: 'info', error: textOf(error) }));
    if (this.isStopped) return;
    const { outcome, error = '' } = ending;
    this.pending = undefined;
    const attempt = { ...sent, outcome, error, hasResponse: process.isAlive };
    this.failure = outcome === 'info' ? attempt : undefined;
    this.hasRecovered ||= isAfterHeal && outcome !== 'info';
    this.options.recovery.observe(attempt, process.lostConnections);
    this.record(sent, ending);
  }

  private record(sent: SentRequest, { result, ...ending }: Ending): void {
    const { f, value: request, invokedAtUs, activity } = sent;
    const { number: process, observations } = this.options;
    const op = { process, f, ...ending, value: result ?? request, request, invokedAtUs };
    observations.completed(op, activity);
  }
}

async function endingOf(result: unknown): Promise<Ending> {
  // Not `instanceof`: Node loads its whole HTTP client when `Response` is first read.
  const isResponse = Object.prototype.toString.call(result) === '[object Response]';
  if (!isResponse) return { outcome: 'ok', result };
  const response = result as Response;
  if (response.status < 400) return { outcome: 'ok' };
  const body = response.bodyUsed ? '' : await response.text();
  const error = textOf(`HTTP ${response.status} ${body}`);
  return { outcome: response.status < 500 ? 'fail' : 'info', error };
}

function textOf(error: unknown): string {
  const { message = error, cause }: { message?: unknown; cause?: unknown } = Object(error);
  const isNew = cause instanceof Error && !String(message).includes(cause.message);
  const text = isNew ? `${message}: ${cause.message}` : String(message);
  return text.replace(/\s+/g, ' ').trim().slice(0, ERROR_CHARS);
}
