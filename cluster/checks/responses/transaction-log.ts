import type { KeyError } from '../../mvcc/request.ts';
import type { Key } from '../../shared/key.ts';
import type { KvReply, KvReplyBody, KvRequestBody } from '../../tikv/request.ts';

/** A request of a transaction, and what its client learned. Steps number the events of the log. */
export class LoggedRequest<Body extends KvRequestBody = KvRequestBody> {
  /** Undefined unless the store has executed the request and responded. */
  reply: KvReplyBody | undefined = undefined;
  /** The client cannot know whether it was executed. */
  isUnknown = true;
  endStep = Number.POSITIVE_INFINITY;
  /** PD's newest timestamp when it ended. */
  endTs = 0;

  constructor(
    private readonly log: TransactionLog,
    readonly body: Body,
    readonly step: number,
  ) {}

  get errors(): readonly KeyError[] {
    return this.reply !== undefined && 'errors' in this.reply ? this.reply.errors : [];
  }

  get hasSucceeded(): boolean {
    return this.reply !== undefined && this.errors.length === 0;
  }

  /** @param reply undefined after an RPC error */
  ended(reply: KvReply | undefined): void {
    const { log } = this;
    this.reply = reply?.body;
    this.isUnknown = reply === undefined || reply.regionError?.kind === 'StaleCommand';
    this.endStep = log.steps++;
    this.endTs = log.newestTs();
    if (this.errors.length > 0) log.onRefusal?.(log, this);
    if (this.reply === undefined) log.responseClass = 'retried transaction';
    else if (!this.hasSucceeded && log.responseClass === 'transaction') {
      log.responseClass = 'contended transaction';
    }
  }
}

/** Keys that a statement relies on, because the client has reported them as locked. */
export interface Requirement {
  readonly keys: readonly Key[];
  readonly forUpdateTs: number;
  readonly step: number;
}

/**
 * All that the client of one transaction has sent and received. Recording is cheap, and the rules
 * read the log when the transaction ends, so the sampler knows by then whether it was retried.
 */
export class TransactionLog {
  readonly exchanges: LoggedRequest[] = [];
  readonly requirements: Requirement[] = [];
  /** The for_update_ts of statement attempts that were given up, and need none of their locks. */
  readonly abandoned: number[] = [];
  responseClass = 'transaction';
  steps = 0;
  /** When its commit began. */
  committingUs: number | undefined = undefined;
  /** The TTL that a fault point gave to its locks. */
  shortTtlMs: number | undefined = undefined;

  constructor(
    readonly startTs: number,
    readonly beganUs: number,
    readonly newestTs: () => number,
    readonly onRefusal?: (log: TransactionLog, request: LoggedRequest) => void,
  ) {}

  sent(body: KvRequestBody): LoggedRequest {
    const exchange = new LoggedRequest(this, body, this.steps++);
    this.exchanges.push(exchange);
    return exchange;
  }

  ofKind<Kind extends KvRequestBody['kind']>(kind: Kind) {
    type Wanted = LoggedRequest<Extract<KvRequestBody, { kind: Kind }>>;
    return this.exchanges.filter((one): one is Wanted => one.body.kind === kind);
  }
}
