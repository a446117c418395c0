import type { Sequence, SequenceEvent, SequenceLane } from '../../reports/model/sequence.ts';

/** Maximum number of events in a diagram. */
const EVENTS_MAX = 48;
/** The same when the reader asks for all of them. */
const WHOLE_MAX = 600;
/** Of those, the part that is reserved for events after the violating one. */
const AFTER = 1 / 4;

const LANE_ORDER: readonly SequenceLane['kind'][] = ['client', 'server', 'tidb', 'tikv', 'pd'];

/**
 * Builds a diagram from events in any order, one of which is the violating one. Repeated events are
 * folded, those far from the violation are left out, and so are lanes without an event.
 *
 * @param unrelated shown only to a reader who asks for all events
 */
export function arrangeSequence(
  lanes: readonly SequenceLane[],
  events: readonly SequenceEvent[],
  unrelated: readonly SequenceEvent[] = [],
): Sequence {
  const inOrder = (some: readonly SequenceEvent[]): SequenceEvent[] =>
    foldRepeats(some.toSorted((a, b) => a.atUs - b.atUs));
  const short = diagramOf(lanes, inOrder(events), EVENTS_MAX);
  const omitted = short.omitted + unrelated.length;
  if (omitted === 0) return short;
  return {
    ...short,
    omitted,
    whole: diagramOf(lanes, inOrder([...unrelated, ...events]), WHOLE_MAX),
  };
}

export function lanesOfEvent(event: SequenceEvent): string[] {
  return 'to' in event ? [event.lane, event.to] : [event.lane];
}

function diagramOf(
  lanes: readonly SequenceLane[],
  folded: readonly SequenceEvent[],
  most: number,
): Sequence {
  const shown = aroundViolation(folded, most);
  const names = new Set(shown.flatMap(lanesOfEvent));
  const distinct = [...new Map(lanes.map((lane) => [lane.name, lane])).values()];
  return {
    lanes: LANE_ORDER.flatMap((kind) =>
      distinct.filter((lane) => lane.kind === kind && names.has(lane.name)),
    ),
    events: shown,
    omitted: folded.length - shown.length,
  };
}

function foldRepeats(events: readonly SequenceEvent[]): SequenceEvent[] {
  const folded: SequenceEvent[] = [];
  for (const event of events) {
    const last = folded.at(-1);
    if (last === undefined || event.violating || identityOf(last) !== identityOf(event)) {
      folded.push(event);
    } else folded[folded.length - 1] = { ...last, repeats: (last.repeats ?? 1) + 1 };
  }
  return folded;
}

function identityOf(event: SequenceEvent): string {
  const { kind, lane, text, transaction, violating } = event;
  const arrow = 'to' in event ? [event.to, event.response?.text] : [];
  return JSON.stringify([kind, lane, text, transaction, violating, ...arrow]);
}

/** Faults and leader changes explain the other events, so they are left out last. */
function aroundViolation(events: readonly SequenceEvent[], most: number): SequenceEvent[] {
  const at = events.findLastIndex(({ violating }) => violating);
  const candidates = events.slice(0, Math.max(most, at + 1 + most * AFTER));
  const context = candidates.filter(({ kind }) => kind === 'fault' || kind === 'leader');
  // No party to the violation may vanish behind the many events of another.
  const latest = new Map(events.map((event) => [event.transaction, event]));
  latest.delete(undefined);
  // A statement may have made so many requests that it is far from its own violation.
  const statements = events.slice(0, at + 1).filter(({ kind }) => kind === 'statement');
  const running = new Map(statements.map((event) => [event.lane, event]));
  const kept = new Set([
    ...context.slice(-most / 4),
    ...[...latest.values()].slice(-most / 4),
    ...[...running.values()].slice(-most / 8),
    ...events.slice(at, at + 1),
  ]);
  for (const event of candidates.toReversed()) if (kept.size < most) kept.add(event);
  return events.filter((event) => kept.has(event));
}
