import {
  IGNORED,
  ILLEGAL,
  type ObjectCall,
  ObjectModel,
  TextStates,
} from '../linear/object-model.ts';
import type { OperationEvent } from '../recorded/event-reader.ts';
import { HistoryError } from '../recorded/tape.ts';
import {
  apply,
  type EtcdStore,
  type EtcdTransaction,
  type HashedText,
  type KeyValue,
  NEW_STORE,
  plainValue,
  type Request,
  type Response,
  type StoreOperation,
  textOfRequest,
  textOfResults,
} from './store.ts';

export const WATCH = 'watch';

const READ = 0;
const CHANGE = 1;

interface Exchange {
  readonly request: Request;
  readonly response: Response;
  readonly results: string;
  /** Reports have `Version` only since January 2025. An existing key has at least version 1. */
  readonly hasVersions: boolean;
}

/**
 * A single etcd that applies all requests in some order. Responses carry their revision, which
 * prunes the search: an indeterminate request either took a revision that no other has, or was
 * never applied.
 */
export class EtcdModel extends ObjectModel {
  readonly kinds = {
    range: READ,
    txn: CHANGE,
    leaseGrant: CHANGE,
    leaseRevoke: CHANGE,
    compact: CHANGE,
    defragment: IGNORED,
    [WATCH]: IGNORED,
  };
  private readonly exchanges: Exchange[] = [];
  private readonly states = new TextStates<EtcdStore>();
  /** The revisions of acknowledged changes, and the highest revision in any response. */
  private readonly taken = new Set<number>();
  private last = 0;
  /** For each key and value: how many requests put it, and the revisions at which it was seen. */
  private readonly requested = new Map<string, number>();
  private readonly seen = new Map<string, Set<number>>();
  /** The key and value that were put at each revision, if a response shows them. */
  private readonly puts = new Map<number, string>();

  parse(
    call: ObjectCall,
    { tape, value, response: node }: OperationEvent,
    isCompletion: boolean,
  ): void {
    if (call.kind === IGNORED) return;
    if (!isCompletion) {
      const request = tape.plainAt(value) as Request;
      const response = tape.plainAt(node) as Response;
      const all = response.Txn?.Results ?? (response.Range ? [response.Range] : []);
      const hasVersions = all.every(({ KVs }) => (KVs ?? []).every(({ Version }) => Version));
      const results = textOfResults(response.Txn?.Failure === true, all, hasVersions);
      call.a = this.exchanges.push({ request, response, results, hasVersions }) - 1;
      for (const put of putsOf(request))
        this.requested.set(put, (this.requested.get(put) ?? 0) + 1);
      for (const { KVs } of all) for (const pair of KVs ?? []) this.recordPut(pair);
    }
    if (isRead((this.exchanges[call.a] as Exchange).request)) call.kind = READ;
  }

  /** Notes on the properties that this history does not allow to check. */
  get unchecked(): string[] {
    const { exchanges } = this;
    const notes: string[] = [];
    if (exchanges.some(({ hasVersions }) => !hasVersions)) {
      notes.push('the responses have no Version field, so key versions were not checked');
    }
    if (exchanges.some(({ request }) => request.Range?.Revision)) {
      notes.push('the contents of reads at an older revision were not checked');
    }
    return notes;
  }

  override initialState(): number {
    let uncertain = 0;
    for (const exchange of this.exchanges) {
      const { Revision = 0 } = exchange.response;
      this.last = Math.max(this.last, Revision);
      if (changedRevision(exchange)) this.taken.add(Revision);
      else if (!isRead(exchange.request)) uncertain++;
    }
    const missing = this.last - NEW_STORE.revision - this.taken.size - uncertain;
    if (missing > 0) {
      const text = `${missing} revisions are missing from this history, probably those of other clients`;
      throw new HistoryError(`${text}: pass the folder that holds all clients`);
    }
    return this.stateOf(NEW_STORE);
  }

  step(state: number, _kind: number, a: number): number {
    const store = this.states.contents[state] as EtcdStore;
    const { request, response, results, hasVersions } = this.exchanges[a] as Exchange;
    const { ClientError = '', Revision = 0 } = response;
    const stale = request.Range?.Revision ?? 0;
    if (stale !== 0 && stale !== store.revision) {
      if (ClientError !== '') {
        return stale < store.compacted || stale > store.revision ? state : ILLEGAL;
      }
      // The model keeps no older contents.
      return stale < store.revision && Revision === store.revision ? state : ILLEGAL;
    }
    if (isIndeterminate(response)) {
      return this.mayTake(store.revision + 1, request)
        ? this.stateOf(apply(store, request).store)
        : ILLEGAL;
    }
    const done = apply(store, request);
    const { revision } = done.store;
    if ((done.isRevisionUnavailable === true) !== (ClientError !== '')) return ILLEGAL;
    // Some responses carry no revision.
    if (Revision > 0 && Revision !== revision) return ILLEGAL;
    if (textOfResults(done.failure, done.results, hasVersions) !== results) return ILLEGAL;
    return this.stateOf(done.store);
  }

  /** Changes get even ranks, and the reads of their revision the next odd one. */
  override rank(a: number): number {
    const exchange = this.exchanges[a] as Exchange;
    const { Revision = 0 } = exchange.response;
    if (isIndeterminate(exchange.response) || Revision <= 0) return Number.NaN;
    return 2 * Revision + (changedRevision(exchange) ? 0 : 1);
  }

  override isReadOnly(kind: number): boolean {
    return kind === READ;
  }

  name(): string {
    return 'etcd';
  }

  override describe(_kind: number, a: number): string {
    const { request, response } = this.exchanges[a] as Exchange;
    const result = response.Error || response.ClientError || `revision ${response.Revision}`;
    return `${textOfRequest(request)} → ${result}`;
  }

  /** Whether an indeterminate request may have created a revision. */
  private mayTake(revision: number, request: Request): boolean {
    if (!request.Txn) return true;
    if (revision > this.last || this.taken.has(revision)) return false;
    const puts = putsOf(request);
    const seen = this.puts.get(revision);
    if (seen !== undefined && !puts.includes(seen)) return false;
    // A value that only this request puts must have the revision at which it was seen.
    return puts.every(
      (put) => this.requested.get(put) !== 1 || this.seen.get(put)?.has(revision) !== false,
    );
  }

  /** Records the revision at which a key got a value. */
  recordPut({ Key, Value, ModRevision = 0 }: KeyValue): void {
    // A keys-only request returns no values.
    if (Value === undefined || Object.keys(Value).length === 0) return;
    const put = textOfPut(Key, Value);
    this.puts.set(ModRevision, put);
    this.seen.set(put, (this.seen.get(put) ?? new Set()).add(ModRevision));
  }

  private stateOf(store: EtcdStore): number {
    const { revision, compacted, leases, entries } = store;
    const text = JSON.stringify([revision, compacted, ...leases, ...entries]);
    return this.states.stateOf(text, store);
  }
}

function operationsOf({
  OperationsOnSuccess,
  OperationsOnFailure,
}: EtcdTransaction): StoreOperation[] {
  return [...(OperationsOnSuccess ?? []), ...(OperationsOnFailure ?? [])];
}

function isRead({ Range, Txn }: Request): boolean {
  if (!Txn) return Boolean(Range);
  return operationsOf(Txn).every(({ Type }) => Type === 'range-operation');
}

function putsOf({ Txn }: Request): string[] {
  const puts = operationsOf(Txn ?? {}).filter(({ Type }) => Type === 'put-operation');
  return puts.map(({ Put }) => textOfPut(Put.Key, Put.Value));
}

function textOfPut(key: string, value: HashedText): string {
  return JSON.stringify([key, plainValue(value)]);
}

/** Whether the request may or may not have been applied. */
function isIndeterminate(response: Response): boolean {
  return (response.Error ?? '') !== '';
}

/** Whether a request is known to have incremented the revision. */
function changedRevision({ request, response }: Exchange): boolean {
  const { Txn } = response;
  if (isIndeterminate(response) || !Txn) return false;
  const { OperationsOnFailure, OperationsOnSuccess } = request.Txn ?? {};
  const done = (Txn.Failure === true ? OperationsOnFailure : OperationsOnSuccess) ?? [];
  return done.some(({ Type, Put }, i) =>
    Type === 'put-operation' ? !Put.LeaseID : (Txn.Results?.[i]?.Deleted ?? 0) > 0,
  );
}
