import { Trace } from './trace.ts';

/** Kinds of events, as the trace hashes them. */
export const EVENT_DELIVER = 1;
/** A reply, or a connection failure. */
export const EVENT_REPLY = 2;
/** A sleeping task wakes or a timer fires. */
export const EVENT_TIMER = 3;
/** The oldest call of a deadline class may be overdue. */
export const EVENT_DEADLINE = 4;
/** A disk finished a sync. */
export const EVENT_DISK = 5;
/** The harness acts: a fault, a case waking up. */
export const EVENT_HARNESS = 6;

export interface EventTarget {
  fire(kind: number, payload: unknown): void;
}

export interface FiredEvent {
  readonly node: number;
  readonly target: EventTarget;
  readonly payload: unknown;
}

/** Sees the events without affecting them, and may end the run by throwing. */
export interface Watchdog {
  /** Whether `observe` is called before each event. */
  readonly isWatching: boolean;
  /** Called at each checkpoint of the trace. */
  checkpoint(): void;
  observe(event: FiredEvent): void;
  /** An event threw an error, which ends the run. */
  threw(event: FiredEvent, error: unknown): void;
}

interface Event extends FiredEvent {
  readonly atUs: number;
  readonly sequence: number;
  readonly kind: number;
  readonly digest: number;
  /** The next event in the short list of imminent events. */
  later: Event | undefined;
}

/** An event is imminent if it is due within this time and has fewer than this many before it. */
const SOON_US = 2000;
const SOON_MAX_EVENTS = 32;

/**
 * Virtual time and its events, ordered by time and then by the order of scheduling. Most events are
 * only a message or a sync away, and wait in a short sorted list. The others, mostly timers of idle
 * clients, wait in a binary heap, which every message would otherwise have to sift through.
 */
export class Scheduler {
  readonly trace = new Trace();
  /** Set when a promise of user code was settled: the loop must let that code run. */
  userWork = false;
  /** Number of pending events. */
  pending = 0;
  /** The node of the latest event. */
  activeNode = 0;
  watchdog: Watchdog | undefined = undefined;

  private sequence = 0;
  private soon: Event | undefined = undefined;
  private readonly heap: Event[] = [];
  /**
   * Events that became due while their node was frozen, in order; undefined if no node is frozen.
   */
  private frozen: Map<number, Event[]> | undefined = undefined;

  constructor(private readonly time: { nowUs: number }) {
    time.nowUs = 0;
  }

  /** Schedules an event; `dueUs` in the past means now. */
  schedule(
    dueUs: number,
    kind: number,
    node: number,
    digest: number,
    target: EventTarget,
    payload: unknown,
  ): void {
    const atUs = Math.max(dueUs, this.time.nowUs);
    const sequence = this.sequence++;
    const event = {
      atUs,
      sequence,
      kind,
      node,
      digest: digest | 0,
      target,
      payload,
      later: undefined,
    };
    this.pending++;
    if (atUs > this.time.nowUs + SOON_US || !this.putSoon(event)) this.push(event);
  }

  /** Defers all events of a node until `thaw`. */
  freeze(node: number): void {
    this.frozen ??= new Map();
    if (!this.frozen.has(node)) this.frozen.set(node, []);
  }

  /**
   * Requeues the events that a frozen node missed. Their times are in the past, so the heap fires
   * them first and in order.
   */
  thaw(node: number): void {
    const missed = this.frozen?.get(node);
    if (this.frozen === undefined || missed === undefined) return;
    this.frozen.delete(node);
    if (this.frozen.size === 0) this.frozen = undefined;
    this.pending += missed.length;
    for (const event of missed) this.push(event);
  }

  /** Whether the node is frozen. */
  isFrozen(node: number): boolean {
    return this.frozen?.has(node) === true;
  }

  /**
   * Runs events up to and including `untilUs`. Returns true as soon as user code has work to do,
   * and false when time reaches `untilUs`.
   */
  runUntil(untilUs: number): boolean {
    for (let event = this.take(untilUs); event !== undefined; event = this.take(untilUs)) {
      if (event.atUs > this.time.nowUs) this.time.nowUs = event.atUs;
      const missed = this.frozen?.get(event.node);
      if (missed !== undefined) missed.push(event);
      else this.fire(event);
      if (this.userWork) {
        this.userWork = false;
        return true;
      }
    }
    if (untilUs > this.time.nowUs) this.time.nowUs = untilUs;
    return false;
  }

  private fire(event: Event): void {
    const { watchdog } = this;
    const isCheckpoint = this.trace.add(this.time.nowUs, event.kind, event.node, event.digest);
    this.activeNode = event.node;
    if (isCheckpoint) watchdog?.checkpoint();
    if (watchdog?.isWatching === true) watchdog.observe(event);
    try {
      event.target.fire(event.kind, event.payload);
    } catch (error) {
      watchdog?.threw(event, error);
      throw error;
    }
  }

  /** Removes and returns the next event, if it is due by `untilUs`. */
  private take(untilUs: number): Event | undefined {
    const { soon } = this;
    const top = this.heap[0];
    const event = soon === undefined || (top !== undefined && before(top, soon)) ? top : soon;
    if (event === undefined || event.atUs > untilUs) return undefined;
    this.pending--;
    if (event === top) this.removeTop();
    else this.soon = event.later;
    event.later = undefined;
    return event;
  }

  private putSoon(event: Event): boolean {
    let earlier: Event | undefined;
    let later = this.soon;
    for (let position = 0; later !== undefined && later.atUs <= event.atUs; position++) {
      if (position === SOON_MAX_EVENTS) return false;
      earlier = later;
      later = later.later;
    }
    event.later = later;
    if (earlier === undefined) this.soon = event;
    else earlier.later = event;
    return true;
  }

  private push(event: Event): void {
    const { heap } = this;
    let at = heap.length;
    while (at > 0) {
      const up = (at - 1) >> 1;
      const other = heap[up] as Event;
      if (!before(event, other)) break;
      heap[at] = other;
      at = up;
    }
    heap[at] = event;
  }

  private removeTop(): void {
    const { heap } = this;
    const last = heap.pop() as Event;
    const size = heap.length;
    if (size === 0) return;
    let at = 0;
    for (let child = 1; child < size; child = 2 * at + 1) {
      if (child + 1 < size && before(heap[child + 1] as Event, heap[child] as Event)) child++;
      const other = heap[child] as Event;
      if (!before(other, last)) break;
      heap[at] = other;
      at = child;
    }
    heap[at] = last;
  }
}

function before(a: Event, b: Event): boolean {
  return a.atUs < b.atUs || (a.atUs === b.atUs && a.sequence < b.sequence);
}
