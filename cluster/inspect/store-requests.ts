/** The keys and the outcome of a recorded store request, in facts and in words. */

import { clockMs } from '../../base/virtual-time.ts';
import type { Lock } from '../mvcc/records.ts';
import type { Key } from '../shared/key.ts';
import { nameOfKey } from './name-of-key.ts';
import type { StoreRequest } from './traffic.ts';
import type { Truth } from './truth.ts';

/** Keys that the text of a request names. */
const KEYS_SHOWN = 3;

export function keysOf({ request: { body } }: StoreRequest): readonly Key[] {
  if (body.kind === 'prewrite') return body.mutations.map(({ key }) => key);
  if (body.kind === 'get') return [body.key];
  if (body.kind === 'txn-heart-beat' || body.kind === 'check-txn-status') return [body.primary];
  return 'keys' in body && body.kind !== 'split-region' ? (body.keys ?? []) : [];
}

export function isRow({ space }: Key): boolean {
  return space.indexId === 0;
}

/** The rows that a request names; failing that, its index entries; failing that, its region. */
export function subjectOf(one: StoreRequest): string {
  const keys = keysOf(one);
  const names = (keys.some(isRow) ? keys.filter(isRow) : keys).map(nameOfKey);
  const more = names.length > KEYS_SHOWN ? ` and ${names.length - KEYS_SHOWN} more` : '';
  return names.slice(0, KEYS_SHOWN).join(', ') + more || `region ${one.request.region}`;
}

/** Requests with which one transaction cleans up after another. */
const RESOLVING: readonly string[] = ['resolve-lock', 'check-txn-status', 'check-secondary-locks'];

export function isResolving({ request }: StoreRequest): boolean {
  return RESOLVING.includes(request.body.kind);
}

/** The start_ts of the transaction whose locks a request is about. */
export function startTsOf({ request: { body } }: StoreRequest): number | undefined {
  if ('startTs' in body) return body.startTs;
  return 'lockTs' in body ? body.lockTs : undefined;
}

export function readTsOf({ request: { body } }: StoreRequest): number | undefined {
  return 'readTs' in body ? body.readTs : undefined;
}

/** Why the store rejected a request; undefined if it did not, or has not responded. */
export function rejectionOf(one: Pick<StoreRequest, 'response'>): string | undefined {
  const { regionError, body } = one.response?.reply ?? {};
  if (regionError !== undefined) return regionError.kind;
  if (body === undefined) return undefined;
  if ('errors' in body && body.errors.length > 0) return body.errors[0]?.kind;
  if ('error' in body && body.error !== undefined) {
    return 'kind' in body.error ? body.error.kind : body.error.message;
  }
  return blockingLockOf(one) === undefined ? undefined : 'KeyIsLocked';
}

/** Whether the store executed a request, even if its response was lost. */
export function wasExecuted(one: StoreRequest): boolean {
  return one.response !== undefined && rejectionOf(one) === undefined;
}

/** The lock of another transaction that a request ran into. */
export function blockingLockOf({ response }: Pick<StoreRequest, 'response'>): Lock | undefined {
  const body = response?.reply.body;
  if (body === undefined || body.kind === 'scan-lock') return undefined;
  if (body.kind === 'batch-get') return body.locked[0];
  if ('locked' in body) return body.locked;
  const [error] = 'errors' in body ? body.errors : [];
  return error?.kind === 'KeyIsLocked' ? error.lock : undefined;
}

/** The commit_ts, if the request committed its keys. Async commit and 1PC commit at prewrite. */
export function commitTsOf(one: StoreRequest, truth: Truth): number | undefined {
  if (!wasExecuted(one)) return undefined;
  const { body } = one.request;
  if (body.kind === 'commit' || body.kind === 'resolve-lock') return body.commitTs || undefined;
  const reply = one.response?.reply.body;
  if (body.kind !== 'prewrite' || reply?.kind !== 'prewrite') return undefined;
  const decides = reply.onePcCommitTs > 0 || reply.minCommitTs > 0;
  return decides ? truth.commitTsOf(body.startTs) : undefined;
}

export function isReplicaRead({ request: { replicaRead, staleRead } }: StoreRequest): boolean {
  return replicaRead === true || staleRead === true;
}

/** Describes how far the store lagged, and which other store was the leader; empty if neither. */
export function lagOf({ to, request, replica }: StoreRequest): string {
  if (replica === undefined) return '';
  const { applied, latest, leader } = replica;
  const behind =
    applied < latest ? [`it had only applied up to index ${applied} of ${latest}`] : [];
  if (leader === undefined || leader.node === to) return behind.join();
  const { node, fromUs, term } = leader;
  const led = `${node} had been leader of region ${request.region} since ${clockMs(fromUs)}, in term ${term}`;
  return [...behind, led].join(', and ');
}
