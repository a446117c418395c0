import type { Lock } from '../../mvcc/records.ts';
import type { Key, Stored } from '../../shared/key.ts';
import { KeyMap } from '../../shared/key-map.ts';
import { MAX_TS } from '../../shared/timestamp.ts';
import { sleep, type Wait } from '../../sim/index.ts';
import type { ReplicaRead } from '../transaction.ts';
import { type Backoffer, BLOCKED_BY_LOCK, BUDGET_MS } from './backoff.ts';
import type { TxnClient } from './client.ts';
import type { BatchGetWatch } from './observer.ts';
import type { CachedRegion } from './region-cache.ts';

export interface ReadSettings {
  readonly replica: ReplicaRead;
  /** `tidb_backoff_weight`. */
  readonly weight: number;
}

/** Reads a key at a timestamp, resolving any lock in the way. */
export function* snapshotGet(
  client: TxnClient,
  key: Key,
  readTs: number,
  { replica, weight }: ReadSettings,
): Wait<readonly Stored[] | undefined> {
  const backoff = client.backoff(BUDGET_MS.read, weight);
  let bypass: readonly number[] = [];
  for (;;) {
    const region = yield* client.sender.regions.locate(key.encoded);
    const body = { kind: 'get' as const, key, readTs, bypass };
    const reply = yield* client.sender.read(region, body, backoff, replica);
    if (reply === undefined) continue;
    if (reply.locked === undefined) {
      client.checkVisible(readTs);
      return reply.value;
    }
    const resolution = yield* client.resolver.resolve([reply.locked], readTs);
    bypass = [...bypass, ...resolution.bypass];
    if (resolution.blocked) yield* backoff.wait('txnLockFast', BLOCKED_BY_LOCK);
  }
}

/** Values of many keys, in their order; undefined where there is none. */
export function* snapshotBatchGet(
  client: TxnClient,
  keys: readonly Key[],
  readTs: number,
  settings: ReadSettings,
  columns?: readonly number[],
): Wait<readonly (readonly Stored[] | undefined)[]> {
  if (client.bugs.has('txn.keysReadApart') && readTs % 2 === 0) {
    return yield* getApart(client, keys, settings);
  }
  const values = new KeyMap<readonly Stored[] | undefined>();
  const backoff = client.backoff(BUDGET_MS.read, settings.weight);
  const watch = client.observer?.batchGet(readTs);
  const batch: BatchGet = { client, readTs, settings, columns, values, watch, bypass: [] };
  yield* client.sender.onRegions(keys, backoff, (region, some, forked) =>
    getInRegion(batch, region, some, forked),
  );
  client.checkVisible(readTs);
  const found = keys.map((key) => values.get(key));
  watch?.returned(keys, found);
  return found;
}

/** State that the requests of one batch get share. */
interface BatchGet {
  readonly client: TxnClient;
  readonly readTs: number;
  readonly settings: ReadSettings;
  readonly columns: readonly number[] | undefined;
  readonly values: KeyMap<readonly Stored[] | undefined>;
  readonly watch: BatchGetWatch | undefined;
  bypass: readonly number[];
  /** The transaction whose lock a read at the maximum timestamp hit first. */
  firstLockTs?: number;
}

function* getInRegion(
  batch: BatchGet,
  region: CachedRegion,
  keys: readonly Key[],
  backoff: Backoffer,
): Wait<boolean> {
  const { client, readTs, settings, columns, values } = batch;
  for (;;) {
    const body = { kind: 'batch-get' as const, keys, columns, readTs, bypass: batch.bypass };
    const reply = yield* client.sender.read(region, body, backoff, settings.replica);
    batch.watch?.received(body, reply);
    if (reply === undefined) return false;
    if (reply.locked.length === 0) {
      for (let i = 0; i < keys.length; i++) values.set(keys[i] as Key, reply.values[i]);
      return true;
    }
    if (readTs === MAX_TS && bypassLaterLock(batch, reply.locked[0] as Lock)) continue;
    const resolution = yield* client.resolver.resolve(reply.locked, readTs);
    batch.bypass = [...batch.bypass, ...resolution.bypass];
    if (resolution.blocked) yield* backoff.wait('txnLockFast', BLOCKED_BY_LOCK);
  }
}

/**
 * Every new lock would block a read of one key at the maximum timestamp, so a hot row could starve
 * it. But only the first lock can be older than the read. Source: client-go `KVSnapshot.get`.
 */
function bypassLaterLock(batch: BatchGet, { startTs }: Lock): boolean {
  batch.firstLockTs ??= startTs;
  if (startTs === batch.firstLockTs) return false;
  batch.bypass = [...batch.bypass, startTs];
  return true;
}

/** A seeded defect: reads each key at a different time. */
function* getApart(client: TxnClient, keys: readonly Key[], settings: ReadSettings) {
  const values: (readonly Stored[] | undefined)[] = [];
  for (const key of keys) {
    values.push(yield* snapshotGet(client, key, MAX_TS, settings));
    yield* sleep(client.process, 5000);
  }
  return values;
}
