import { cached } from '../../base/cached.ts';
import { type Lock, MAX_TS, type Mutation } from '../../cluster/mvcc/index.ts';
import type { RpcError } from '../../cluster/sim/index.ts';
import type { KvReply, KvRequest, KvRequestBody, RegionEpoch } from '../../cluster/tikv/request.ts';
import { keyOf } from '../mvcc/mvcc-world.ts';
import { shownReply } from './tikv-show.ts';
import type { TikvWorld } from './tikv-world.ts';

const TTL_MS = 3000;
/** Time that a lock request waits at a store before it is retried, ms. */
const LOCK_WAIT_MS = 1000;

/** Destination of a request, as a script gives it; PD knows the parts that are left out. */
export interface Destination {
  readonly store?: number;
  readonly region?: number;
  readonly version?: number;
}

/** A transaction of a script. */
interface Session {
  readonly startTs: number;
  forUpdateTs: number;
  readonly keys: Set<string>;
}

/** A request in flight. */
export interface Flight {
  responded: boolean;
}

/**
 * A client that sends exactly the given requests and reports the responses as they arrive, without
 * retries or a region cache. The keys of one request are in one region.
 */
export class TikvClient {
  private readonly world: TikvWorld;
  /** The first key that each transaction prewrote. */
  private readonly primaries = new Map<number, Lock['key']>();
  private readonly sessions = new Map<string, Session>();

  constructor(world: TikvWorld) {
    this.world = world;
  }

  /** Name of the session with this start timestamp. */
  readonly nameOf = (startTs: number): string => {
    for (const [name, session] of this.sessions) if (session.startTs === startTs) return name;
    return 'somebody';
  };

  /** Writes in one phase: one request, one entry of the log. */
  put(pairs: readonly Pair[]): KvRequestBody {
    const startTs = this.world.pd.timestamp();
    return this.prewriteOf(pairs, startTs, 0, false, true);
  }

  /** Reads the newest value. */
  get(name: string): KvRequestBody {
    const readTs = this.world.pd.timestamp();
    return { kind: 'get', key: keyOf(name), readTs, bypass: [] };
  }

  /** Begins a pessimistic transaction. */
  begin(name: string): void {
    const startTs = this.world.pd.timestamp();
    this.sessions.set(name, { startTs, forUpdateTs: startTs, keys: new Set() });
  }

  /** Locks keys, optionally waiting for other transactions' locks. */
  lock(name: string, names: readonly string[], wait: boolean): KvRequestBody {
    const session = this.session(name);
    const isFirstLock = session.keys.size === 0;
    for (const key of names) session.keys.add(key);
    const [primary = ''] = session.keys;
    session.forUpdateTs = this.world.pd.timestamp();
    return {
      kind: 'pessimistic-lock',
      keys: names.map(keyOf),
      primary: keyOf(primary),
      startTs: session.startTs,
      forUpdateTs: session.forUpdateTs,
      ttlMs: TTL_MS,
      isFirstLock,
      waitTimeoutMs: wait ? LOCK_WAIT_MS : 0,
      shouldNotExist: names.map(() => false),
      returnValues: false,
    };
  }

  /** The first phase over locked keys. */
  prewrite(name: string, pairs: readonly Pair[]): KvRequestBody {
    const { startTs, forUpdateTs } = this.session(name);
    return this.prewriteOf(pairs, startTs, forUpdateTs, true, false);
  }

  /** The second phase, for all keys that were locked. */
  commit(name: string): KvRequestBody {
    const commitTs = this.world.pd.timestamp();
    return { kind: 'commit', ...this.all(name), commitTs };
  }

  /** Releases the pessimistic locks. */
  release(name: string): KvRequestBody {
    return { kind: 'pessimistic-rollback', ...this.all(name), forUpdateTs: MAX_TS };
  }

  /** Sends a request; its response becomes an event called `label`. */
  send(label: string, body: KvRequestBody, at: string, to: Destination): Flight {
    const flight: Flight = { responded: false };
    this.request(body, at, to, (reply, error) => {
      flight.responded = true;
      this.world.report(`${label} → ${shownReply(reply, error, this.nameOf)}`);
    });
    return flight;
  }

  /** Sends a request, by default to the leader that PD knows for the key's region. */
  request(
    body: KvRequestBody,
    at: string,
    to: Destination,
    done: (reply: KvReply | undefined, error: RpcError | undefined) => void,
  ): void {
    const { world } = this;
    const route = world.pd.regions.locate(at);
    const region = to.region ?? route?.region.id ?? 0;
    const known = world.pd.regions.get(region)?.region.epoch;
    const confVer = known?.confVer ?? 1;
    const epoch: RegionEpoch = { confVer, version: to.version ?? known?.version ?? 1 };
    const request: KvRequest = { region, epoch, body };
    world.send(to.store ?? route?.leaderStore ?? 1, request, done);
  }

  /** First key of a session; its requests go to the region of that key. */
  firstKeyOf(name: string): string {
    return [...this.session(name).keys][0] ?? '';
  }

  private prewriteOf(
    pairs: readonly Pair[],
    startTs: number,
    forUpdateTs: number,
    locked: boolean,
    tryOnePc: boolean,
  ): KvRequestBody {
    const mutations = pairs.map(([key, value]): Mutation => {
      const row = { key: keyOf(key), value: [Number(value)] };
      return { op: 'put', ...row, pessimisticLock: locked };
    });
    return {
      kind: 'prewrite',
      mutations,
      primary: cached(this.primaries, startTs, () => keyOf(pairs[0]?.[0] ?? '')),
      startTs,
      forUpdateTs,
      ttlMs: TTL_MS,
      txnSize: pairs.length,
      minCommitTs: startTs + 1,
      tryOnePc,
      isRetry: false,
    };
  }

  private all(name: string): { keys: Lock['key'][]; startTs: number } {
    const { keys, startTs } = this.session(name);
    return { keys: [...keys].map(keyOf), startTs };
  }

  private session(name: string): Session {
    const session = this.sessions.get(name);
    if (session === undefined) throw new Error(`${name} has not begun`);
    return session;
  }
}

/** A key and its value as a script writes them. */
export type Pair = readonly [key: string, value: string];
