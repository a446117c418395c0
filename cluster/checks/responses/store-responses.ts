import { guardMethods } from '../../../rules/guard.ts';
import { type Message, say, txn } from '../../../rules/message.ts';
import type { Modify, MvccReader } from '../../mvcc/engine.ts';
import type { Key } from '../../shared/key.ts';
import { MAX_TS } from '../../shared/timestamp.ts';
import type { Decision, ObservedPeer, ResponseObserver, ServedRead } from '../../tikv/index.ts';
import type { KvReply, KvRequest, WriteRequestBody } from '../../tikv/request.ts';
import type { Assertions } from '../assertions.ts';
import { transactionOf } from '../effects.ts';
import { keyPart } from '../message-parts.ts';
import { LockWaits } from './lock-waits.ts';
import { checkRow, checkScan, type Misread, recordsOf } from './read-specification.ts';
import type { ResponseContext } from './response-context.ts';

/** Records of a scan that cost as much to check as a small response. */
const RECORDS_PER_COST = 16;

/** Checks the responses of the stores against their state at the moment of the response. */
export class StoreResponses implements ResponseObserver {
  static {
    guardMethods(StoreResponses, ({ context }, error) => context.rules.abort(error));
  }

  readonly lockWaits: LockWaits;
  private readonly rules: Assertions;
  /** The latest confirmation of a leadership, by lease or by quorum. */
  private readonly confirmed = { region: 0, store: 0, atUs: -1 };
  /** The changes of commands whose clients were told that nothing had been executed. */
  private readonly refused = new WeakMap<readonly Modify[], string>();

  constructor(private readonly context: ResponseContext) {
    this.rules = context.rules;
    this.lockWaits = new LockWaits(context);
  }

  leadershipConfirmed(region: number, store: number): void {
    const { confirmed } = this;
    confirmed.region = region;
    confirmed.store = store;
    confirmed.atUs = this.context.nowUs();
  }

  serves(peer: ObservedPeer, request: KvRequest): void {
    this.rules.examined['region.serving']++;
    const obstacle = this.obstacleOf(peer, request);
    if (obstacle === undefined) return;
    const { id } = peer.region;
    const served = say`${this.node} executed a ${request.body.kind} request for region ${id}`;
    this.rules.fail('region.serving', say`${served}, although ${obstacle}`, {
      expected: 'a region error',
      observed: `it was executed although ${obstacle}`,
      region: id,
    });
  }

  private obstacleOf(peer: ObservedPeer, request: KvRequest): string | undefined {
    const { region, storage, store } = peer;
    const [asked, { version }] = [request.epoch.version, region.epoch];
    if (asked !== version) return `it names version ${asked}, and the region is at ${version}`;
    if (request.staleRead === true) return undefined;
    if (storage.merging !== undefined) return 'the region is frozen for a merge';
    if (request.replicaRead === true) return undefined;
    if (!peer.isLeader) return 'it does not lead the region';
    const { confirmed } = this;
    const isOwn = confirmed.region === region.id && confirmed.store === store.node;
    if (isOwn && confirmed.atUs === this.context.nowUs()) return undefined;
    return 'neither its lease nor a quorum had just confirmed its leadership';
  }

  read(served: ServedRead): void {
    const { request, region, maxTs } = served;
    const { readTs } = request;
    this.checkMaxTs(request, readTs, maxTs, region.id);
    const misread = this.misreadOf(served);
    if (misread === undefined) return;
    const { key, expected, observed } = misread;
    const space = request.kind === 'cop' ? request.ranges[0]?.space.name : undefined;
    const subject = key === undefined ? say`${space ?? 'a range'}` : keyPart(key);
    const read = say`the read of ${subject} at ts ${readTs} on ${this.node}`;
    this.rules.fail('txn.response.read', say`${read} ${observed} (expected: ${expected})`, {
      expected,
      observed: `it ${observed}`,
      variant: request.kind,
      region: region.id,
      keys: key === undefined ? [] : [key],
      transactions: [{ readTs, role: 'got the wrong response' }],
    });
  }

  private misreadOf({ request, reply, engine }: ServedRead): Misread | undefined {
    if (request.kind === 'get' && 'kind' in reply && reply.kind === 'get') {
      if (reply.locked !== undefined || !this.takesRead(request, 1)) return undefined;
      return checkRow(engine, request, request.key, reply.value);
    }
    if (request.kind === 'batch-get' && 'kind' in reply && reply.kind === 'batch-get') {
      const { keys } = request;
      if (reply.locked.length > 0 || !this.takesRead(request, keys.length)) return undefined;
      for (const [at, key] of keys.entries()) {
        const misread = checkRow(engine, request, key, reply.values[at]);
        if (misread !== undefined) return misread;
      }
    }
    if (request.kind !== 'cop' || !('complete' in reply) || reply.locked || reply.error) return;
    const records = recordsOf(engine, request, reply);
    const cost = request.ranges.length + Math.floor(records / RECORDS_PER_COST);
    return this.takesRead(request, cost) ? checkScan(engine, request, reply) : undefined;
  }

  private takesRead(request: ServedRead['request'], cost: number): boolean {
    const isTaken = this.context.sampler.takes(classOfRead(request), cost);
    if (isTaken) this.rules.examined['txn.response.read']++;
    else this.rules.skipped['txn.response.read']++;
    return isTaken;
  }

  decided(region: number, decision: Decision): void {
    const { body, maxTs } = decision;
    const readTs = readTsOf(body);
    if (readTs > 0) this.checkMaxTs(body, readTs, maxTs, region);
  }

  /** A response that shows the state at a timestamp promises that nothing commits below it. */
  private checkMaxTs(
    body: ServedRead['request'] | WriteRequestBody,
    readTs: number,
    maxTs: number,
    region: number,
  ): void {
    if (readTs === MAX_TS) return;
    const { kind } = body;
    const isFollowers = kind === 'read-index';
    if (isFollowers) this.rules.examined['txn.max-ts.follower-read']++;
    else this.rules.examined['txn.max-ts.read']++;
    if (readTs <= maxTs) return;
    const reader = 'readTs' in body ? { readTs } : { startTs: transactionOf(body) };
    const read = isFollowers ? 'granted a follower read' : `answered a ${kind} request`;
    const how = `${read} of region ${region} at ts ${readTs} without advancing its max_ts`;
    const message = say`${this.node} ${how}; a later commit could land below that read`;
    this.rules.fail(isFollowers ? 'txn.max-ts.follower-read' : 'txn.max-ts.read', message, {
      expected: `max_ts of at least ${readTs}`,
      observed: `max_ts stayed at ${maxTs}`,
      region,
      transactions: [{ ...reader, role: isFollowers ? 'read on a follower' : 'read the region' }],
    });
  }

  responded(decision: Decision, { regionError }: KvReply): void {
    const { body, executed, reader } = decision;
    const { modifies } = executed;
    if (modifies.length === 0) return;
    if (regionError !== undefined) {
      // Only this error tells the client that the outcome is unknown.
      if (regionError.kind === 'StaleCommand') return;
      this.rules.examined['txn.response.write']++;
      this.refused.set(modifies, regionError.kind);
      return;
    }
    // A pessimistic lock is acknowledged early by design; the amend rule covers its loss.
    if (body.kind === 'pessimistic-lock') return;
    if (!this.context.sampler.takes(body.kind === 'commit' ? 'committed' : 'written')) {
      this.rules.skipped['txn.response.write']++;
      return;
    }
    this.rules.examined['txn.response.write']++;
    const missing = modifies.find((modify) => !isApplied(modify, reader));
    if (missing === undefined) return;
    const key = keyOf(missing);
    const startTs = transactionOf(body);
    const acknowledged = say`${this.node} acknowledged the ${body.kind} of ${txn(startTs)}`;
    this.rules.fail('txn.response.write', say`${acknowledged} before ${keyPart(key)} was written`, {
      expected: 'the response waits until the command is applied',
      observed: 'the store did not have the change yet',
      keys: [key],
      transactions: [{ startTs, role: 'got the response' }],
    });
  }

  /** A write command was applied for the first time. */
  applied(region: number, modifies: readonly Modify[]): void {
    const error = this.refused.get(modifies);
    if (error === undefined) return;
    const key = keyOf(modifies[0] as Modify);
    const applied = say`region ${region} applied a write to ${keyPart(key)}`;
    this.rules.fail('txn.response.write', say`${applied} that it had refused with ${error}`, {
      expected: 'StaleCommand, which leaves the outcome unknown',
      observed: `${error}, which says that nothing was executed`,
      region,
      keys: [key],
    });
  }

  private get node(): Message {
    return this.context.activeName();
  }
}

/** The class of a command for the sampler: its error, or else how routine it is. */
export function classOfCommand({ body, executed: { reply, modifies } }: Decision): string {
  const error = 'errors' in reply ? reply.errors[0] : undefined;
  if (error !== undefined) return error.kind;
  if (body.kind === 'prewrite' && body.isRetry) return 'retried prewrite';
  const isRoutine =
    body.kind === 'prewrite' || body.kind === 'commit' || body.kind === 'pessimistic-lock';
  return isRoutine && modifies.length === 0 ? 'repeated command' : body.kind;
}

function classOfRead(request: ServedRead['request']): string {
  if (request.bypass.length > 0) return 'read after a lock';
  if (request.kind !== 'cop') return request.kind;
  return request.descending || request.limit !== undefined ? 'partial scan' : 'scan';
}

/** The timestamp at which the response to a command shows the state of its keys; 0 for none. */
function readTsOf(body: WriteRequestBody): number {
  switch (body.kind) {
    case 'pessimistic-lock':
      return body.returnValues || body.shouldNotExist.includes(true) ? body.forUpdateTs : 0;
    case 'prewrite':
      for (const { op } of body.mutations) {
        if (op === 'insert' || op === 'check-not-exists') return body.startTs;
      }
      return 0;
    case 'check-txn-status':
      return Math.max(body.lockTs, body.callerStartTs === MAX_TS ? 0 : body.callerStartTs);
    case 'check-secondary-locks':
      return body.startTs;
    default:
      return 0;
  }
}

function keyOf(modify: Modify): Key {
  return modify.kind === 'put-lock' ? modify.lock.key : modify.key;
}

/** The next command on the key may have changed an in-memory lock, but nothing else yet. */
function isApplied(modify: Modify, reader: MvccReader): boolean {
  if (modify.kind === 'put-lock') {
    const { key, type, startTs } = modify.lock;
    const lock = reader.lock(key);
    return type === 'pessimistic' || (lock?.startTs === startTs && lock.type === type);
  }
  if (modify.kind !== 'put-write') return true;
  const { commitTs, startTs } = modify.write;
  const record = reader.writes(modify.key, commitTs);
  return record.valid && record.commitTs === commitTs && record.startTs === startTs;
}
