/** Lays out a sequence diagram, one row per point in time. Nothing is drawn here. */
import type { InvolvedTransaction } from '../../rules/evidence.ts';
import type { Sequence, SequenceArrow, SequenceEvent } from '../model/sequence.ts';

export interface SequenceRow {
  readonly event: SequenceEvent;
  /**
   * `exchange`: a request and its response, with no other event between them. Otherwise each has a
   * row of its own, so that the diagram shows how concurrent requests interleave.
   */
  readonly part: 'note' | 'request' | 'response' | 'exchange';
  readonly atUs: number;
  /** Indices of the lanes at the tail and at the head of the arrow; equal for a note. */
  readonly from: number;
  readonly to: number;
  /** Lanes that are serving a request whose response has its own, later row. */
  readonly busy: readonly number[];
  /** Lanes under a fault that began in an earlier row. */
  readonly faulty: readonly number[];
  /** Time since the previous row, if it is long compared with the rest of the diagram. */
  readonly pauseUs?: number;
}

type Placed = Pick<SequenceRow, 'event' | 'part' | 'atUs'>;

/** A gap is marked if it is at least this long, and this many times the median gap. */
const PAUSE_US = 500_000;
const PAUSE_FACTOR = 20;

export function isArrow(event: SequenceEvent): event is SequenceArrow {
  return 'to' in event;
}

export function sequenceRows({ lanes, events }: Sequence): SequenceRow[] {
  const laneOf = (name: string): number => lanes.findIndex((lane) => lane.name === name);
  const placed = inOrder(events);
  const gaps = placed.map(({ atUs }, i) => atUs - endOf(placed[i - 1] ?? (placed[0] as Placed)));
  const median = gaps.toSorted((a, b) => a - b)[(gaps.length - 1) >> 1] ?? 0;
  const open = new Set<SequenceArrow>();
  return placed.map(({ event, part, atUs }, i) => {
    const busy = [...open].map(({ to }) => laneOf(to));
    if (isArrow(event) && part === 'request' && event.response !== undefined) open.add(event);
    if (isArrow(event) && part === 'response') open.delete(event);
    const faults = placed.slice(0, i).filter((row) => faultEndOf(row.event) > atUs);
    const ends = [laneOf(event.lane), laneOf(isArrow(event) ? event.to : event.lane)] as const;
    const [from, to] = part === 'response' ? [ends[1], ends[0]] : ends;
    const pauseUs = gaps[i] ?? 0;
    const pause = pauseUs >= Math.max(PAUSE_US, median * PAUSE_FACTOR) && { pauseUs };
    const faulty = faults.map((row) => laneOf(row.event.lane));
    return { event, part, atUs, from, to, busy, faulty, ...pause };
  });
}

/** Merges the responses into the events. At equal times, a response precedes the next request. */
function inOrder(events: readonly SequenceEvent[]): Placed[] {
  const rows: Placed[] = [];
  let pending: Placed[] = [];
  const respondUntil = (untilUs: number, inclusive: boolean): void => {
    const due = pending.filter(({ atUs }) => atUs < untilUs || (inclusive && atUs === untilUs));
    pending = pending.filter((response) => !due.includes(response));
    // Of equal times the inner request, which was sent last, is answered first.
    for (const response of due.reverse().sort((a, b) => a.atUs - b.atUs)) {
      const last = rows.at(-1);
      if (last?.event === response.event) rows[rows.length - 1] = { ...last, part: 'exchange' };
      else rows.push(response);
    }
  };
  for (const event of events) {
    respondUntil(event.atUs, isArrow(event) || event.kind === 'violation');
    rows.push({ event, part: isArrow(event) ? 'request' : 'note', atUs: event.atUs });
    if (isArrow(event) && event.response !== undefined) {
      pending.push({ event, part: 'response', atUs: event.response.atUs });
    }
  }
  respondUntil(Infinity, true);
  return rows;
}

/** The first word, with its article, is enough to tell which request a response belongs to. */
export function briefRequest(text: string): string {
  return /(?:the )?\S+/.exec(text)?.[0] ?? '';
}

/** When the last thing in a row happened. */
export function endOf({ event, part, atUs }: Placed): number {
  return part === 'exchange' && isArrow(event) ? (event.response?.atUs ?? atUs) : atUs;
}

function faultEndOf(event: SequenceEvent): number {
  return event.kind === 'fault' ? (event.untilUs ?? -1) : -1;
}

/** Index of the row that completes the violating event; -1 if there is none. */
export function violatingRow(rows: readonly SequenceRow[]): number {
  return rows.findLastIndex(({ event }) => event.violating === true);
}

/** Names of the transactions, those of the evidence first. */
export function transactionNames(
  involved: readonly InvolvedTransaction[],
  events: readonly SequenceEvent[],
): string[] {
  const drawn = events.flatMap(({ transaction }) => transaction ?? []);
  return [...new Set([...involved.map(({ name }) => name), ...drawn])];
}
