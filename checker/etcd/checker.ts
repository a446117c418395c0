import { LinearChecker } from '../linear/checker.ts';
import { type Analysis, AnomalyLog } from '../recorded/anomaly.ts';
import type { OperationEvent } from '../recorded/event-reader.ts';
import type { Scalars } from '../recorded/scalars.ts';
import { EtcdModel, WATCH } from './model.ts';
import { type HashedText, plainValue } from './store.ts';

/** Checks a report of etcd's robustness tests: the requests and watches of all clients. */
export class EtcdChecker extends LinearChecker {
  private readonly watches: Watch[] = [];

  constructor(
    scalars: Scalars,
    private readonly etcd = new EtcdModel(scalars),
  ) {
    super(scalars, etcd);
  }

  override begin(operation: number, event: OperationEvent): void {
    super.begin(operation, event);
    if (event.f !== event.tape.scalars.codeOf(WATCH)) return;
    const { tape, value, response } = event;
    const responses = (tape.plainAt(response) ?? []) as Watch['responses'];
    const watch = { operation, request: tape.plainAt(value) as Watch['request'], responses };
    this.watches.push(watch);
    for (const seen of eventsOf(watch))
      this.etcd.recordPut({ ...seen, ModRevision: seen.Revision });
  }

  override conclude(hasStart: boolean): Analysis {
    const log = new AnomalyLog(this.operations, () => WATCH);
    checkWatches(this.watches, log);
    const ofWatches = log.analysis();
    // Watches alone say nothing about requests.
    if (this.watches.length === this.operations.length) return ofWatches;
    const { anomalies, problem } = super.conclude(hasStart);
    const notes = this.etcd.unchecked;
    const all = [...anomalies, ...ofWatches.anomalies];
    return { ...ofWatches, anomalies: all, notes, problem: all.length > 0 ? undefined : problem };
  }
}

interface WatchRequest {
  readonly Key: string;
  readonly Revision?: number;
  readonly WithPrefix?: boolean;
}

interface WatchEvent {
  readonly Type: string;
  readonly Key: string;
  readonly Value?: HashedText;
  readonly Revision: number;
}

interface WatchResponse {
  readonly Events?: readonly WatchEvent[] | null;
  /** Whether it only confirms that all events up to its revision were delivered. */
  readonly IsProgressNotify?: boolean;
  readonly Revision?: number;
}

interface Watch {
  readonly operation: number;
  readonly request: WatchRequest;
  readonly responses: readonly WatchResponse[];
}

/** Checks etcd's watch guarantees: events are unique, ordered by revision, atomic and reliable. */
function checkWatches(watches: readonly Watch[], log: AnomalyLog): void {
  const known = new Map<string, { event: WatchEvent; operation: number }>();
  for (const watch of watches) {
    checkOrder(watch, log);
    for (const event of eventsOf(watch)) {
      const other = known.get(identityOf(event));
      if (other === undefined) known.set(identityOf(event), { event, operation: watch.operation });
      else if (textOf(other.event) !== textOf(event)) {
        log.add('different-events', [other.operation, watch.operation], () => {
          return `one watch received ${textOf(other.event)}, another ${textOf(event)}`;
        });
      }
    }
  }
  const all = [...known.values()].sort((one, other) => one.event.Revision - other.event.Revision);
  for (const watch of watches) {
    const seen = new Set(eventsOf(watch).map(identityOf));
    const [from, to] = rangeOf(watch);
    for (const { event, operation } of all) {
      if (event.Revision < from || event.Revision > to || !matches(watch, event)) continue;
      if (seen.has(identityOf(event))) continue;
      log.add('missed-event', [watch.operation, operation], () => {
        return `a watch missed ${textOf(event)}, but received later events`;
      });
    }
  }
}

function checkOrder(watch: Watch, log: AnomalyLog): void {
  const add = (name: string, event: WatchEvent, problem: string): void =>
    log.add(name, [watch.operation], () => `${textOf(event)} ${problem}`);
  const seen = new Set<string>();
  let last = 0;
  let promised = 0;
  for (const { Events, IsProgressNotify, Revision = 0 } of watch.responses) {
    const before = last;
    for (const event of Events ?? []) {
      if (!matches(watch, event))
        add('unasked-event', event, 'was delivered to a watch on other keys');
      if (seen.has(identityOf(event))) add('repeated-event', event, 'was delivered twice');
      else if (event.Revision < last)
        add('event-out-of-order', event, `was delivered after revision ${last}`);
      else if (event.Revision === before)
        add('split-revision', event, 'was delivered separately from its revision');
      else if (event.Revision <= promised)
        add('late-event', event, `was delivered after progress to ${promised}`);
      seen.add(identityOf(event));
      last = Math.max(last, event.Revision);
    }
    if (IsProgressNotify === true) promised = Math.max(promised, Revision);
  }
}

function eventsOf({ responses }: Watch): WatchEvent[] {
  return responses.flatMap(({ Events }) => Events ?? []);
}

/** The revisions for which a watch must have received all events. */
function rangeOf(watch: Watch): [from: number, to: number] {
  const [first] = watch.responses;
  const notified = first?.IsProgressNotify === true ? (first.Revision ?? 0) + 1 : undefined;
  const events = eventsOf(watch);
  const from = watch.request.Revision || (notified ?? events[0]?.Revision ?? 0);
  return [from, from === 0 ? -1 : (events.at(-1)?.Revision ?? -1)];
}

function matches({ request: { Key, WithPrefix } }: Watch, event: WatchEvent): boolean {
  return WithPrefix === true ? event.Key.startsWith(Key) : event.Key === Key;
}

function identityOf({ Revision, Key }: WatchEvent): string {
  return `${Revision} ${Key}`;
}

function textOf({ Type, Key, Value, Revision }: WatchEvent): string {
  const change = Type === 'put-operation' ? `put ${Key} ${plainValue(Value)}` : `delete ${Key}`;
  return `${change} at revision ${Revision}`;
}
