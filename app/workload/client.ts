import { SECOND_US } from '../../base/time-units.ts';
import type { CaseContext, CaseRandom } from '../../cases/index.ts';
import type { Op } from '../../checker/history.ts';
import type { AppRequest } from '../definition.ts';
import { snapshot } from '../link/snapshot.ts';
import type { Activity } from '../sql/statement.ts';
import type { Instance, Running } from './instance.ts';
import type { Observations } from './observations.ts';

/** Minimum pause of a client: during the faults, and while it still fails after them. */
const PAUSE_MIN_US = 1000;
const RETRY_US = SECOND_US / 2;
const ERROR_CHARS = 300;

/** A request that has been sent. */
export interface SentRequest {
  readonly f: string;
  readonly value: unknown;
  readonly invokedAtUs: number;
  readonly activity: Activity;
}

export interface ClientOptions<App> {
  readonly number: number;
  readonly instance: Instance<App>;
  readonly pauseUs: number;
  readonly observations: Observations;
  nextRequest(random: CaseRandom): AppRequest<App>;
}

interface Ending {
  readonly outcome: Op['outcome'];
  readonly result?: unknown;
  readonly error?: string;
}

/** Sends one request at a time to its instance, until one succeeds after the faults are over. */
export class Client<App> {
  /** The request that it waits for. */
  pending: SentRequest | undefined = undefined;
  /** Its latest request, if that one threw. */
  failure: (SentRequest & { readonly error: string }) | undefined = undefined;
  /** Requests that it has sent since the heal. */
  attempts = 0;
  hasRecovered = false;
  /** Set when all faults are healed. */
  healedUs = Number.POSITIVE_INFINITY;
  private isStopped = false;

  constructor(
    private readonly ctx: CaseContext,
    readonly options: ClientOptions<App>,
  ) {}

  async run(): Promise<void> {
    const { ctx, options } = this;
    const random = ctx.rng(`app/client-${options.number}`);
    while (!this.hasRecovered) {
      const leastUs = ctx.nowUs() >= this.healedUs ? RETRY_US : PAUSE_MIN_US;
      await ctx.sleepUs(Math.max(leastUs, random.nextInt(2 * options.pauseUs + 1)));
      if (this.isStopped || ctx.stopping()) return;
      const { running } = options.instance;
      if (running !== undefined) await this.send(options.nextRequest(random), running);
    }
  }

  /** Sends no more requests, and records the pending one with an unknown outcome. */
  stop(): void {
    this.isStopped = true;
    if (this.pending) this.record(this.pending, { outcome: 'info', error: 'no response' });
  }

  private async send(
    request: AppRequest<App>,
    { process, app, host }: Running<App>,
  ): Promise<void> {
    const { f, value = null } = request;
    const activity = { name: f, instance: process.name, statements: [], calls: [] };
    const sent = { f, value, invokedAtUs: this.ctx.nowUs(), activity };
    const isAfterHeal = sent.invokedAtUs >= this.healedUs;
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
    this.failure = outcome === 'info' ? { ...sent, error } : undefined;
    this.hasRecovered = isAfterHeal && outcome !== 'info';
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
