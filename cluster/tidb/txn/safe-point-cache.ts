import { ER } from '../../../base/error-codes.ts';
import type { PdReply, PdRequest } from '../../pd/request.ts';
import type { FailedAttempt } from '../../shared/failed-request.ts';
import { type Process, type RpcError, sleep, type Wait } from '../../sim/index.ts';
import { RetriesExhausted } from './attempt-errors.ts';
import { type AttemptObserver, failedAttempt } from './failed-attempt.ts';

/** `GcSafePointCacheInterval` minus `gcCPUTimeInaccuracyBound`. */
const VALID_US = 99_000_000;
/** `gcSafePointUpdateInterval`. */
const REFRESH_US = 10_000_000;
/** `gcSafePointQuickRepeatInterval`. */
const RETRY_US = 1_000_000;
const TIMEOUT_US = 5_000_000;

const REQUEST: PdRequest = { kind: 'load-safe-point' };

/**
 * A node that cannot refresh its copy of the GC safe point must reject all reads. Only the age of
 * the copy is modelled: the value is shared (`gc-state.ts`), because a simulated GC lifetime may
 * be shorter than the refresh interval. Source: client-go `tikv/kv.go`, as of TiDB v8.5.0.
 */
export class SafePointCache {
  /** Never, for the clients of audits and imports, which do not call `run`. */
  private expiresUs = Number.POSITIVE_INFINITY;
  /** The refreshes that failed before the copy expired. */
  private attempts: FailedAttempt[] = [];

  constructor(
    private readonly process: Process,
    private readonly members: readonly number[],
    private readonly observer?: AttemptObserver,
  ) {}

  /** Throws 9001 if the copy has expired. */
  checkFresh(): void {
    const { world, node } = this.process;
    if (world.nowUs <= this.expiresUs) return;
    const message = 'PD server timeout: start timestamp may fall behind safe point';
    const pause = world.stopOf(node, this.expiresUs - VALID_US);
    const attempts = pause ? [{ failure: 'not sent', cause: pause }] : this.attempts;
    throw new RetriesExhausted(ER.PD_SERVER_TIMEOUT, message, attempts);
  }

  /** It finds PD's leader by itself, because TiDB uses a separate etcd client for this. */
  *run(): Wait<never> {
    const { process, members } = this;
    let member = 0;
    let requestedUs = process.world.nowUs;
    for (;;) {
      this.expiresUs = requestedUs + VALID_US;
      this.attempts = [];
      yield* sleep(process, REFRESH_US);
      for (;;) {
        requestedUs = process.world.nowUs;
        const server = members[member] as number;
        process.request(server, REQUEST, 0, TIMEOUT_US);
        const reply = (yield) as PdReply | RpcError;
        if (reply.kind === 'ok') break;
        const attempt = { client: process.node, server, sentUs: requestedUs, error: reply };
        if (requestedUs <= this.expiresUs)
          this.attempts.push(failedAttempt(this.observer, attempt));
        member = (member + 1) % members.length;
        yield* sleep(process, RETRY_US);
      }
    }
  }
}
