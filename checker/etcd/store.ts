/**
 * The requests and responses in the reports of etcd's robustness tests, and a model of the store.
 */

/** A value, or only its hash if it is long. */
export interface HashedText {
  readonly Value?: string;
  readonly Hash?: number;
}

interface RangeOptions {
  readonly Start: string;
  readonly End?: string;
  readonly Limit?: number;
  readonly KeysOnly?: boolean;
}

interface Condition {
  readonly Key: string;
  readonly ExpectedRevision?: number;
  readonly ExpectedVersion?: number;
}

export interface StoreOperation {
  readonly Type: string;
  readonly Range: RangeOptions;
  readonly Put: { readonly Key: string; readonly Value: HashedText; readonly LeaseID?: LeaseId };
  readonly Delete: { readonly Key: string };
}

/** A number, or a string of digits if a double would round it. */
export type LeaseId = number | string;

export interface EtcdTransaction {
  readonly Conditions?: readonly Condition[] | null;
  readonly OperationsOnSuccess?: readonly StoreOperation[] | null;
  readonly OperationsOnFailure?: readonly StoreOperation[] | null;
}

export interface Request {
  readonly Type: string;
  readonly Range?: (RangeOptions & { readonly Revision?: number }) | null;
  readonly Txn?: EtcdTransaction | null;
  readonly LeaseGrant?: { readonly LeaseID: LeaseId } | null;
  readonly LeaseRevoke?: { readonly LeaseID: LeaseId } | null;
  readonly Compact?: { readonly Revision: number } | null;
}

export interface KeyValue {
  readonly Key: string;
  readonly Value?: HashedText;
  readonly ModRevision?: number;
  readonly Version?: number;
}

/** The result of one operation of a transaction. */
export interface Result {
  readonly KVs?: readonly KeyValue[] | null;
  readonly Count?: number;
  readonly Deleted?: number;
}

export interface Response {
  readonly Range?: Result | null;
  readonly Txn?: { readonly Failure?: boolean; readonly Results?: readonly Result[] | null } | null;
  readonly ClientError?: string;
  readonly Revision?: number;
  readonly Error?: string;
}

/** Values of this length or more are stored as FNV-1a hashes. */
const HASHED_FROM = 20;

/** The canonical text of a value, whether or not it was hashed. */
export function plainValue({ Value = '', Hash = 0 }: HashedText = {}): string {
  if (Hash !== 0) return `#${Hash}`;
  if (Value.length < HASHED_FROM) return Value;
  let hash = 0x811c9dc5;
  for (const byte of new TextEncoder().encode(Value)) hash = Math.imul(hash ^ byte, 0x01000193);
  return `#${hash >>> 0}`;
}

/** A string that is equal for equal results. */
export function textOfResults(
  failure: boolean,
  results: readonly Result[],
  withVersions: boolean,
): string {
  const texts = results.map(({ KVs, Count = 0, Deleted = 0 }) => {
    const pairs = (KVs ?? []).map(({ Key, Value, ModRevision = 0, Version = 0 }) =>
      JSON.stringify([Key, plainValue(Value), ModRevision, withVersions ? Version : 0]),
    );
    return `${pairs.join()} ${Count} ${Deleted}`;
  });
  return `${failure} ${texts.join(';')}`;
}

/** A request for a report: `if a is at 5: put a 1, get b`. */
export function textOfRequest({ Type, Range, Txn, ...request }: Request): string {
  if (Range) return textOfRange(Range);
  if (!Txn) {
    const lease = request.LeaseRevoke ?? request.LeaseGrant;
    return `${Type} ${lease?.LeaseID ?? request.Compact?.Revision ?? ''}`.trimEnd();
  }
  const conditions = (Txn.Conditions ?? []).map(({ Key, ExpectedRevision = 0, ExpectedVersion }) =>
    ExpectedVersion ? `${Key} has version ${ExpectedVersion}` : `${Key} is at ${ExpectedRevision}`,
  );
  const [done, otherwise] = [Txn.OperationsOnSuccess, Txn.OperationsOnFailure].map((operations) =>
    (operations ?? []).map(textOfOperation).join(', '),
  );
  const text = conditions.length === 0 ? done : `if ${conditions.join(' and ')}: ${done}`;
  return otherwise === '' ? `${text}` : `${text}, else ${otherwise}`;
}

function textOfOperation({ Type, Range, Put, Delete }: StoreOperation): string {
  if (Type === 'range-operation') return textOfRange(Range);
  return Type === 'put-operation'
    ? `put ${Put.Key} ${plainValue(Put.Value)}`
    : `delete ${Delete.Key}`;
}

function textOfRange({ Start, End = '' }: RangeOptions): string {
  return End === '' ? `get ${Start}` : `get ${Start} to ${End}`;
}

interface Entry {
  readonly value: string;
  readonly modified: number;
  readonly version: number;
  readonly lease: LeaseId;
}

/** The state of etcd. Every request that changes a key increments the revision. */
export interface EtcdStore {
  readonly revision: number;
  readonly compacted: number;
  readonly entries: ReadonlyMap<string, Entry>;
  readonly leases: ReadonlySet<LeaseId>;
}

export const NEW_STORE: EtcdStore = {
  revision: 1,
  compacted: -1,
  entries: new Map(),
  leases: new Set(),
};

export interface EtcdOutcome {
  readonly store: EtcdStore;
  readonly failure: boolean;
  readonly results: readonly Result[];
  /** Whether the requested revision is compacted or in the future. */
  readonly isRevisionUnavailable?: boolean;
}

/** Applies a request as a single etcd without faults would. */
export function apply(store: EtcdStore, { Txn, Range, ...request }: Request): EtcdOutcome {
  const nothing = { store, failure: false, results: [] };
  if (Txn) return transact(store, Txn);
  if (Range) return { ...nothing, results: [read(store, Range)] };
  if (request.LeaseGrant) {
    const id = request.LeaseGrant.LeaseID;
    // The client of a failed grant does not know the lease ID, so it cannot use the lease.
    if (id === 0) return nothing;
    return { ...nothing, store: { ...store, leases: new Set(store.leases).add(id) } };
  }
  if (request.LeaseRevoke) {
    return { ...nothing, store: revoke(store, request.LeaseRevoke.LeaseID) };
  }
  const compacted = request.Compact?.Revision ?? 0;
  const isRevisionUnavailable = compacted <= store.compacted || compacted > store.revision;
  return isRevisionUnavailable
    ? { ...nothing, isRevisionUnavailable }
    : { ...nothing, store: { ...store, compacted } };
}

function transact(store: EtcdStore, transaction: EtcdTransaction): EtcdOutcome {
  const failure = (transaction.Conditions ?? []).some((condition) => {
    const { modified = 0, version = 0 } = store.entries.get(condition.Key) ?? {};
    const { ExpectedVersion = 0, ExpectedRevision = 0 } = condition;
    return ExpectedVersion > 0 ? version !== ExpectedVersion : modified !== ExpectedRevision;
  });
  const { OperationsOnFailure, OperationsOnSuccess } = transaction;
  const operations = (failure ? OperationsOnFailure : OperationsOnSuccess) ?? [];
  const entries = new Map(store.entries);
  const next = { ...store, entries, revision: store.revision + 1 };
  let hasChanged = false;
  const results = operations.map((operation): Result => {
    if (operation.Type === 'range-operation') return read(next, operation.Range);
    if (operation.Type === 'put-operation') {
      const { Key, Value, LeaseID: lease = 0 } = operation.Put;
      if (lease !== 0 && !store.leases.has(lease)) return {};
      const version = (entries.get(Key)?.version ?? 0) + 1;
      entries.set(Key, { value: plainValue(Value), modified: next.revision, version, lease });
      hasChanged = true;
      return {};
    }
    const isThere = entries.delete(operation.Delete.Key);
    hasChanged ||= isThere;
    return { Deleted: isThere ? 1 : 0 };
  });
  return { store: hasChanged ? next : store, failure, results };
}

function revoke(store: EtcdStore, lease: LeaseId): EtcdStore {
  const kept = [...store.entries].filter(([, entry]) => entry.lease !== lease);
  const leases = new Set(store.leases);
  leases.delete(lease);
  const revision = store.revision + (kept.length < store.entries.size ? 1 : 0);
  return { ...store, revision, leases, entries: new Map(kept) };
}

function read({ entries }: EtcdStore, options: NonNullable<Request['Range']>): Result {
  const { Start, End = '', Limit = 0, KeysOnly = false } = options;
  const matches = (key: string): boolean =>
    End === '' ? key === Start : key >= Start && key < End;
  const found = [...entries].filter(([key]) => matches(key)).sort(([a], [b]) => (a < b ? -1 : 1));
  const shown = Limit > 0 && End !== '' ? found.slice(0, Limit) : found;
  const KVs = shown.map(([Key, { value, modified, version }]) => {
    const Value = KeysOnly && End !== '' ? {} : { Value: value };
    return { Key, Value, ModRevision: modified, Version: version };
  });
  return { KVs, Count: found.length };
}
