import {
  type Call,
  ObjectModel,
  REFUSED,
  SILENT,
  TextStates,
  type TimedCall,
} from '../linear/object-model.ts';
import type { OperationEvent } from '../recorded/event-reader.ts';
import { HistoryProblem } from '../recorded/form.ts';
import {
  type Answer,
  type HashedText,
  type KeyValue,
  NEW_STORE,
  perform,
  plainValue,
  type Request,
  type Store,
  type StoreOperation,
  type Transaction,
  textOfRequest,
  textOfResults,
} from './store.ts';

export const WATCH = 'watch';

const READ = 0;
const CHANGE = 1;

interface Exchange {
  readonly request: Request;
  readonly answer: Answer;
  readonly results: string;
}

/**
 * One etcd that does all requests in some order. Answers tell the revision that they were given at,
 * which leaves little choice: a request without an answer took a revision that no other has, or it
 * was never done.
 */
export class EtcdModel extends ObjectModel {
  readonly kinds = {
    range: READ,
    txn: CHANGE,
    leaseGrant: CHANGE,
    leaseRevoke: CHANGE,
    compact: CHANGE,
    defragment: SILENT,
    [WATCH]: SILENT,
  };
  private readonly exchanges: Exchange[] = [];
  private readonly states = new TextStates<Store>();
  /** Revisions of changes that were answered, and the last that any answer tells. */
  private readonly taken = new Set<number>();
  private last = 0;
  /** By what was put: how many requests ask for it, and the revisions at which it was seen. */
  private readonly asked = new Map<string, number>();
  private readonly seen = new Map<string, Set<number>>();
  /** By revision: what was put, where an answer shows it. */
  private readonly puts = new Map<number, string>();

  take(call: Call, { form, value, answer: node }: OperationEvent, isAnswer: boolean): void {
    if (call.kind === SILENT) return;
    if (!isAnswer) {
      const request = form.plainAt(value) as Request;
      const answer = form.plainAt(node) as Answer;
      const all = answer.Txn?.Results ?? (answer.Range ? [answer.Range] : []);
      const results = textOfResults(answer.Txn?.Failure === true, all);
      call.a = this.exchanges.push({ request, answer, results }) - 1;
      for (const put of putsOf(request)) this.asked.set(put, (this.asked.get(put) ?? 0) + 1);
      for (const { KVs } of all) for (const pair of KVs ?? []) this.see(pair);
    }
    const { Txn } = (this.exchanges[call.a] as Exchange).request;
    if (Txn && operationsOf(Txn).every(({ Type }) => Type === 'range-operation')) call.kind = READ;
  }

  override first(calls: Iterable<TimedCall>): number {
    let uncertain = 0;
    for (const { a, kind } of calls) {
      const { answer } = this.exchanges[a] as Exchange;
      const { Revision = 0 } = answer;
      this.last = Math.max(this.last, Revision);
      if (hasSurelyChanged(this.exchanges[a] as Exchange)) this.taken.add(Revision);
      else if (kind === CHANGE) uncertain++;
    }
    const missing = this.last - NEW_STORE.revision - this.taken.size - uncertain;
    if (missing > 0) {
      const text = `${missing} changes are not in this history, such as those of other clients`;
      throw new HistoryProblem(`${text}: name the folder with the files of all clients`);
    }
    return this.stateOf(NEW_STORE);
  }

  step(state: number, _kind: number, a: number): number {
    const store = this.states.contents[state] as Store;
    const { request, answer, results } = this.exchanges[a] as Exchange;
    const { ClientError = '', Revision = 0 } = answer;
    const stale = request.Range?.Revision ?? 0;
    if (stale !== 0 && stale !== store.revision) {
      // Older contents are not kept.
      return stale < store.revision && Revision === store.revision ? state : REFUSED;
    }
    if (isLost(answer)) {
      return this.mayTake(store.revision + 1, request)
        ? this.stateOf(perform(store, request).store)
        : REFUSED;
    }
    const done = perform(store, request);
    const { revision } = done.store;
    if ((done.isOutOfReach === true) !== (ClientError !== '')) return REFUSED;
    // Some answers do not tell their revision.
    if (Revision > 0 && Revision !== revision) return REFUSED;
    if (textOfResults(done.failure, done.results) !== results) return REFUSED;
    return this.stateOf(done.store);
  }

  /** Changes stand at even places, and what found the store as they left it right behind them. */
  override rank(a: number): number {
    const exchange = this.exchanges[a] as Exchange;
    const { Revision = 0 } = exchange.answer;
    if (isLost(exchange.answer) || Revision <= 0) return Number.NaN;
    return 2 * Revision + (hasSurelyChanged(exchange) ? 0 : 1);
  }

  override onlyLooks(kind: number): boolean {
    return kind === READ;
  }

  name(): string {
    return 'etcd';
  }

  override describe(_kind: number, a: number): string {
    const { request, answer } = this.exchanges[a] as Exchange;
    const told = answer.Error || answer.ClientError || `revision ${answer.Revision}`;
    return `${textOfRequest(request)} → ${told}`;
  }

  /** Whether a request without an answer may have made a revision. */
  private mayTake(revision: number, request: Request): boolean {
    if (!request.Txn) return true;
    if (revision > this.last || this.taken.has(revision)) return false;
    const puts = putsOf(request);
    const seen = this.puts.get(revision);
    if (seen !== undefined && !puts.includes(seen)) return false;
    // A value that nobody else puts was put when it was seen to be.
    return puts.every(
      (put) => this.asked.get(put) !== 1 || this.seen.get(put)?.has(revision) !== false,
    );
  }

  /** Takes note of who has which value since which revision. */
  see({ Key, Value, ModRevision = 0 }: KeyValue): void {
    // A request for the keys alone shows no values.
    if (Value === undefined || Object.keys(Value).length === 0) return;
    const put = textOfPut(Key, Value);
    this.puts.set(ModRevision, put);
    this.seen.set(put, (this.seen.get(put) ?? new Set()).add(ModRevision));
  }

  private stateOf(store: Store): number {
    const { revision, compacted, leases, entries } = store;
    const text = JSON.stringify([revision, compacted, ...leases, ...entries]);
    return this.states.stateOf(text, store);
  }
}

function operationsOf({ OperationsOnSuccess, OperationsOnFailure }: Transaction): StoreOperation[] {
  return [...(OperationsOnSuccess ?? []), ...(OperationsOnFailure ?? [])];
}

function putsOf({ Txn }: Request): string[] {
  const puts = operationsOf(Txn ?? {}).filter(({ Type }) => Type === 'put-operation');
  return puts.map(({ Put }) => textOfPut(Put.Key, Put.Value));
}

function textOfPut(key: string, value: HashedText): string {
  return JSON.stringify([key, plainValue(value)]);
}

/** Whether the client got no answer, so that the request may have been done or not. */
function isLost(answer: Answer): boolean {
  return (answer.Error ?? '') !== '';
}

/** Whether a request with an answer surely raised the revision. */
function hasSurelyChanged({ request, answer }: Exchange): boolean {
  const { Txn } = answer;
  if (isLost(answer) || !Txn) return false;
  const { OperationsOnFailure, OperationsOnSuccess } = request.Txn ?? {};
  const done = (Txn.Failure === true ? OperationsOnFailure : OperationsOnSuccess) ?? [];
  return done.some(({ Type, Put }, i) =>
    Type === 'put-operation' ? !Put.LeaseID : (Txn.Results?.[i]?.Deleted ?? 0) > 0,
  );
}
