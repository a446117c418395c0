import { LinearChecker } from '../linear/checker.ts';
import { AnomalyLog, type Judgement } from '../recorded/anomaly.ts';
import type { OperationEvent } from '../recorded/event-reader.ts';
import type { Scalars } from '../recorded/scalars.ts';
import { EtcdModel, WATCH } from './model.ts';
import { type HashedText, plainValue } from './store.ts';

/** Judges what etcd's robustness tests keep: the requests of each client, and its watches. */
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
    if (event.f !== event.form.scalars.codeOf(WATCH)) return;
    const { form, value, answer } = event;
    const responses = (form.plainAt(answer) ?? []) as Watch['responses'];
    const watch = { operation, request: form.plainAt(value) as Watch['request'], responses };
    this.watches.push(watch);
    for (const seen of eventsOf(watch)) this.etcd.see({ ...seen, ModRevision: seen.Revision });
  }

  override conclude(isWhole: boolean): Judgement {
    const log = new AnomalyLog(this.operations, () => WATCH);
    checkWatches(this.watches, log);
    const ofWatches = log.judgement();
    // Watches alone say nothing about requests.
    if (this.watches.length === this.operations.length) return ofWatches;
    const { anomalies, problem } = super.conclude(isWhole);
    const all = [...anomalies, ...ofWatches.anomalies];
    return { ...ofWatches, anomalies: all, problem: all.length > 0 ? '' : problem };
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
  /** Whether it only says that all events up to its revision have come. */
  readonly IsProgressNotify?: boolean;
  readonly Revision?: number;
}

interface Watch {
  readonly operation: number;
  readonly request: WatchRequest;
  readonly responses: readonly WatchResponse[];
}

/**
 * Checks the promises that etcd makes to those who watch keys: each event comes once, in the order
 * of revisions, with all others of its revision, and none is left out.
 */
function checkWatches(watches: readonly Watch[], log: AnomalyLog): void {
  const known = new Map<string, { event: WatchEvent; operation: number }>();
  for (const watch of watches) {
    checkOrder(watch, log);
    for (const event of eventsOf(watch)) {
      const other = known.get(placeOf(event));
      if (other === undefined) known.set(placeOf(event), { event, operation: watch.operation });
      else if (textOf(other.event) !== textOf(event)) {
        log.add('different-events', [other.operation, watch.operation], () => {
          return `one watch got ${textOf(other.event)}, another ${textOf(event)}`;
        });
      }
    }
  }
  const all = [...known.values()].sort((one, other) => one.event.Revision - other.event.Revision);
  for (const watch of watches) {
    const seen = new Set(eventsOf(watch).map(placeOf));
    const [from, to] = rangeOf(watch);
    for (const { event, operation } of all) {
      if (event.Revision < from || event.Revision > to || !isWanted(watch, event)) continue;
      if (seen.has(placeOf(event))) continue;
      log.add('missed-event', [watch.operation, operation], () => {
        return `a watch did not get ${textOf(event)}, between others that it got`;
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
      if (!isWanted(watch, event)) add('unasked-event', event, 'came to a watch of other keys');
      if (seen.has(placeOf(event))) add('repeated-event', event, 'came twice');
      else if (event.Revision < last)
        add('event-out-of-order', event, `came after revision ${last}`);
      else if (event.Revision === before)
        add('split-revision', event, 'came after others of its revision');
      else if (event.Revision <= promised)
        add('late-event', event, `came when all up to ${promised} had`);
      seen.add(placeOf(event));
      last = Math.max(last, event.Revision);
    }
    if (IsProgressNotify === true) promised = Math.max(promised, Revision);
  }
}

function eventsOf({ responses }: Watch): WatchEvent[] {
  return responses.flatMap(({ Events }) => Events ?? []);
}

/** Revisions of which a watch surely had to get all events. */
function rangeOf(watch: Watch): [from: number, to: number] {
  const [first] = watch.responses;
  const notified = first?.IsProgressNotify === true ? (first.Revision ?? 0) + 1 : undefined;
  const events = eventsOf(watch);
  const from = watch.request.Revision || (notified ?? events[0]?.Revision ?? 0);
  return [from, from === 0 ? -1 : (events.at(-1)?.Revision ?? -1)];
}

function isWanted({ request: { Key, WithPrefix } }: Watch, event: WatchEvent): boolean {
  return WithPrefix === true ? event.Key.startsWith(Key) : event.Key === Key;
}

function placeOf({ Revision, Key }: WatchEvent): string {
  return `${Revision} ${Key}`;
}

function textOf({ Type, Key, Value, Revision }: WatchEvent): string {
  const change = Type === 'put-operation' ? `put ${Key} ${plainValue(Value)}` : `delete ${Key}`;
  return `${change} at revision ${Revision}`;
}
