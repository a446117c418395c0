import type { Lock } from '../../mvcc/records.ts';
import type { Bugs } from '../../shared/bugs.ts';
import type { Call } from '../../sim/index.ts';
import { decodeBound } from '../columns/bound.ts';
import type { ConcurrencyManager } from '../locks/concurrency-manager.ts';
import type { PeerStorage } from '../peer-storage.ts';
import type {
  BatchGetRequest,
  CopRequest,
  GetRequest,
  KvReply,
  KvReplyBody,
  KvRequest,
  ReadIndexReply,
  ReadIndexRequest,
  RegionError,
} from '../request.ts';
import type { Store } from '../store.ts';

/** Requests that a follower may serve. */
export type ReplicaReadBody = GetRequest | BatchGetRequest | CopRequest;

/** Timeout of a follower's ReadIndex request, µs. */
const READ_INDEX_US = 10_000_000;

/**
 * Follower read: a follower gets the leader's applied index, waits until it has applied as much,
 * and reads its own copy.
 *
 * The leader must learn of the read, or an async commit could calculate a timestamp below it. And
 * the follower cannot see the leader's in-memory locks. So the request carries the timestamp and
 * the keys, and the response may be a lock. Source: TiKV `raftstore` ReadIndex with
 * `ReadIndexRequest.key_ranges`, `concurrency_manager`.
 */
export function readOnFollower(store: Store, call: Call, request: KvRequest): void {
  const error = checkFollower(store, request);
  const leader = store.raft.peers.get(request.region)?.leaderStore;
  if (error !== undefined || leader === undefined) {
    call.respond({ regionError: error ?? NOT_READY }, 1);
    return;
  }
  const body = request.body as ReplicaReadBody;
  const readIndexRequest: KvRequest = { ...request, replicaRead: false, body: readIndexOf(body) };
  const { process } = store.context;
  const requestedUs = process.world.nowUs;
  process.call(leader, readIndexRequest, body.readTs | 0, READ_INDEX_US, (response, rpcError) => {
    const reply = rpcError === undefined ? (response as KvReply) : { regionError: NOT_READY };
    const known = reply.body as ReadIndexReply | undefined;
    if (known === undefined) call.respond({ regionError: NOT_READY }, 1);
    else if (known.locked !== undefined) call.respond({ body: lockedReply(body, known.locked) }, 1);
    else readAt(store, call, request, known, requestedUs);
  });
}

const NOT_READY: RegionError = { kind: 'ReadIndexNotReady' };

/** Checks that the peer exists, is initialized, and has the request's epoch. */
export function checkFollower(store: Store, { region, epoch }: KvRequest): RegionError | undefined {
  const peer = store.raft.peers.get(region);
  if (peer === undefined || !peer.storage.initialised) return { kind: 'RegionNotFound' };
  if (peer.region.epoch.version === epoch.version) return undefined;
  return store.raft.epochNotMatch(peer.region);
}

function readAt(
  store: Store,
  call: Call,
  request: KvRequest,
  { index, term }: ReadIndexReply,
  requestedUs: number,
): void {
  const peer = store.raft.peers.get(request.region);
  if (peer === undefined) {
    call.respond({ regionError: { kind: 'RegionNotFound' } }, 1);
    return;
  }
  if (peer.raft.commit < index) {
    // Only the next append or heartbeat would bring the commit index, up to 2 s later.
    peer.raft.maybeCommit(index, term);
    store.raft.notify(peer);
  }
  peer.whenApplied(index, requestedUs, (reason) => {
    const error = reason ?? checkFollower(store, request);
    if (error === undefined) {
      store.context.observer.readOnReplica();
      store.serve(call, request);
    } else call.respond({ regionError: error }, 1);
  });
}

function readIndexOf(body: ReplicaReadBody): ReadIndexRequest {
  const { readTs, bypass } = body;
  if (body.kind === 'cop') {
    return { kind: 'read-index', readTs, bypass, keys: [], ranges: body.ranges };
  }
  const keys = body.kind === 'get' ? [body.key] : body.keys;
  return { kind: 'read-index', readTs, bypass, keys, ranges: [] };
}

function lockedReply(body: ReplicaReadBody, locked: Lock): KvReplyBody {
  if (body.kind === 'get') return { kind: 'get', locked };
  if (body.kind === 'batch-get') {
    return { kind: 'batch-get', values: body.keys.map(() => undefined), locked: [locked] };
  }
  const nothing = { columns: [], rows: 0, processedKeys: 0, totalKeys: 0 };
  return { kind: 'cop', ...nothing, processUs: 0, waitUs: 0, locked };
}

/** The leader's side: records the read, and returns its applied index. */
export function serveReadIndex(
  concurrency: ConcurrencyManager,
  { applied, appliedTerm }: PeerStorage,
  request: ReadIndexRequest,
  bugs: Bugs,
): ReadIndexReply {
  const { readTs, bypass } = request;
  const reply: ReadIndexReply = { kind: 'read-index', index: applied, term: appliedTerm };
  if (bugs.has('read.followerTellsNobody')) return reply;
  concurrency.willRead(readTs);
  const locked = firstLock(concurrency, request, readTs, bypass);
  return locked === undefined ? reply : { ...reply, locked };
}

function firstLock(
  concurrency: ConcurrencyManager,
  { keys, ranges }: ReadIndexRequest,
  readTs: number,
  bypass: readonly number[],
): Lock | undefined {
  for (const key of keys) {
    const lock = concurrency.blocking(key, readTs, bypass);
    if (lock !== undefined) return lock;
  }
  for (const { space, start, end } of ranges) {
    const [from, to] = [decodeBound(space, start), decodeBound(space, end)];
    const lock = concurrency.firstBlocking(space, from, to, readTs, bypass);
    if (lock !== undefined) return lock;
  }
  return undefined;
}
