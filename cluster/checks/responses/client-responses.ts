import { guardMethods } from '../../../rules/guard.ts';
import { say, txn } from '../../../rules/message.ts';
import type { Lock } from '../../mvcc/records.ts';
import type {
  PessimisticLockRequest,
  PrewriteRequest,
  TxnHeartBeatRequest,
} from '../../mvcc/request.ts';
import type { FailedAttempt } from '../../shared/failed-request.ts';
import type { Key } from '../../shared/key.ts';
import { MAX_TS, physicalMs } from '../../shared/timestamp.ts';
import type {
  ClientObserver,
  EndedTransaction,
  ReportedOutcome,
  ScanSpec,
  UnservedRequest,
} from '../../tidb/index.ts';
import type { KvRequestBody } from '../../tikv/request.ts';
import { duration, lockPart, newerThan, older } from '../message-parts.ts';
import { checkGcLifetime, checkHeartbeatTtl, checkLockTtl } from './client-lifetimes.ts';
import { WatchedBatchGet, WatchedLatestGet, WatchedScan } from './client-reads.ts';
import type { ResponseContext } from './response-context.ts';
import { type LoggedRequest, TransactionLog } from './transaction-log.ts';
import { checkTransaction } from './transaction-specification.ts';

/** The other checks that follow a transaction client. */
interface ClientListeners
  extends Pick<ClientObserver, 'heartbeatBegan' | 'causeOf' | 'prewriteBlocked'> {
  readonly refused: TransactionLog['onRefusal'];
  heartbeatSent(): void;
}

/**
 * Checks what the transaction client of one TiDB process reports to its statements, against the
 * responses that it has received.
 */
export class ClientResponses implements ClientObserver {
  static {
    guardMethods(ClientResponses, ({ context }, error) => context.rules.abort(error));
  }

  /** The open transactions, by start timestamp. */
  private readonly logs = new Map<number, TransactionLog>();
  private lastTs = 0;

  constructor(
    private readonly context: ResponseContext,
    private readonly listeners?: ClientListeners,
  ) {}

  mark(): number {
    return this.context.newestTs();
  }

  timestamp(ts: number, issuedTs: number): void {
    const { rules, newestTs, activeName } = this.context;
    rules.examined['tso.fresh']++;
    const floor = Math.max(issuedTs, this.lastTs);
    this.lastTs = ts;
    if (ts > floor && ts <= newestTs()) return;
    const earlier = ts <= issuedTs ? 'PD had issued before the request' : 'it had already returned';
    const observed =
      ts <= floor
        ? `${older(ts, floor)} one that ${earlier}`
        : `${newerThan(ts, newestTs())} PD's newest`;
    rules.fail(
      'tso.fresh',
      say`the PD client of ${activeName()} returned a timestamp ${observed}`,
      {
        expected: `a timestamp above ${floor}, and at most ${newestTs()}`,
        observed: `timestamp ${ts}`,
      },
    );
  }

  began(startTs: number): void {
    this.logs.set(
      startTs,
      new TransactionLog(
        startTs,
        this.context.nowUs(),
        this.context.newestTs,
        this.listeners?.refused,
      ),
    );
  }

  ttlShortened(startTs: number, ttlMs: number): void {
    const log = this.logs.get(startTs);
    if (log !== undefined) log.shortTtlMs = ttlMs;
  }

  committing(startTs: number): void {
    const log = this.logs.get(startTs);
    if (log !== undefined) log.committingUs = this.context.nowUs();
  }

  heartbeat(body: TxnHeartBeatRequest, issuedTs: number): void {
    checkHeartbeatTtl(this.context, body, issuedTs);
    this.listeners?.heartbeatSent();
  }

  heartbeatBegan(startTs: number): (hasGivenUp: boolean) => void {
    return this.listeners?.heartbeatBegan(startTs) ?? (() => {});
  }

  backingOff(chargedMs: number, sinceUs: number): void {
    checkBackoff(this.context, chargedMs, sinceUs);
  }

  prewriteBlocked(untilUs: number): void {
    this.listeners?.prewriteBlocked(untilUs);
  }

  causeOf(attempt: UnservedRequest): FailedAttempt['cause'] {
    return this.listeners?.causeOf(attempt);
  }

  safePointPublished(safePoint: number, lifeMs: number): void {
    checkGcLifetime(this.context, safePoint, lifeMs);
  }

  sent(body: KvRequestBody): LoggedRequest | undefined {
    switch (body.kind) {
      case 'pessimistic-rollback':
        this.checkIssued(body);
        return undefined;
      case 'pessimistic-lock':
        this.checkIssued(body);
        return this.sentLocking(body);
      case 'prewrite':
        return this.sentLocking(body);
      case 'commit':
      case 'batch-rollback':
        return this.logs.get(body.startTs)?.sent(body);
      default:
        return undefined;
    }
  }

  private sentLocking(body: PessimisticLockRequest | PrewriteRequest): LoggedRequest | undefined {
    const log = this.logs.get(body.startTs);
    if (log !== undefined) checkLockTtl(this.context, body, log);
    return log?.sent(body);
  }

  /** A for_update_ts from the future takes or releases the locks of statements still to come. */
  private checkIssued(body: Extract<KvRequestBody, { kind: `pessimistic-${string}` }>): void {
    const { rules, newestTs, activeName } = this.context;
    const { kind, startTs, forUpdateTs, keys } = body;
    if (forUpdateTs <= newestTs()) return;
    const sent = say`${activeName()} sent a ${kind} for ${txn(startTs)}`;
    rules.fail('txn.client.locks', say`${sent} with a for_update_ts that PD has not issued`, {
      expected: `a for_update_ts of at most ${newestTs()}`,
      observed: `for_update_ts ${forUpdateTs}`,
      keys: keys.slice(0, 1),
      transactions: [{ startTs, role: 'owns the lock' }],
    });
  }

  locked(startTs: number, keys: readonly Key[], forUpdateTs: number): void {
    const log = this.logs.get(startTs);
    log?.requirements.push({ keys, forUpdateTs, step: log.steps++ });
  }

  abandoned(startTs: number, forUpdateTs: number): void {
    this.logs.get(startTs)?.abandoned.push(forUpdateTs);
  }

  ended(ended: EndedTransaction, reported: ReportedOutcome): void {
    const { rules, sampler, activeName } = this.context;
    const { startTs, buffer } = ended;
    const log = this.logs.get(startTs);
    this.logs.delete(startTs);
    if (log === undefined || (log.steps === 0 && buffer.size === 0)) return;
    if (reported === 'committed') this.context.acknowledgedUs.set(startTs, this.context.nowUs());
    if (!sampler.takes(reported === 'committed' ? log.responseClass : reported)) {
      rules.skipped['txn.client']++;
      return;
    }
    checkTransaction(log, ended, reported, {
      examined: rules.examined,
      fail: (rule, key, expected, observed) =>
        rules.fail(rule, say`${txn(startTs)} on ${activeName()} ${observed}`, {
          expected,
          observed: say`it ${observed}`,
          keys: [key],
          transactions: [{ startTs, role: 'was run by the faulty client' }],
        }),
    });
  }

  foundAlive(lock: Lock, ttlMs: number, issuedTs: number): void {
    const { rules, activeName } = this.context;
    rules.examined['txn.client.resolver']++;
    const expiredMs = physicalMs(issuedTs) - physicalMs(lock.startTs) - ttlMs;
    if (expiredMs <= 0) return;
    const expired = `its TTL had expired ${duration(expiredMs * 1000)} earlier`;
    const kept = say`the lock resolver of ${activeName()} left ${lockPart(lock)} in place`;
    rules.fail('txn.client.resolver', say`${kept}, although ${expired}`, {
      expected: 'the transaction is decided, and its lock is resolved',
      observed: `the transaction was taken for alive, although ${expired}`,
      keys: [lock.key],
      transactions: [{ startTs: lock.startTs, role: 'left the lock' }],
    });
  }

  batchGet(readTs: number): WatchedBatchGet {
    if (readTs === MAX_TS) return new WatchedLatestGet(this.context);
    return new WatchedBatchGet(this.context, readTs);
  }

  scan(spec: ScanSpec): WatchedScan {
    return new WatchedScan(this.context, spec);
  }
}

/**
 * A budget that runs out early fails a statement only during a long outage, where an error is
 * expected. So each wait is checked: the time that was charged must have passed.
 */
function checkBackoff(context: ResponseContext, chargedMs: number, sinceUs: number): void {
  const { rules, nowUs, activeName } = context;
  rules.examined['txn.client.backoff']++;
  const passedMs = Math.round((nowUs() - sinceUs) / 1000);
  if (chargedMs <= passedMs) return;
  const observed = `${chargedMs} ms of a backoff budget within ${passedMs} ms`;
  rules.fail('txn.client.backoff', say`${activeName()} spent ${observed}`, {
    expected: 'each parallel request has its own budget',
    observed,
  });
}
