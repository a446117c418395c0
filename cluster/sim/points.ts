import { type ActiveFault, type Faulty, withFault, withoutFault } from './faulty.ts';
import type { Process } from './process.ts';
import { Rng } from './rng.ts';

/** Turns a fault point on. */
export interface PointFault {
  readonly point: string;
  /** Probability that it fires each time the code passes it, 0 to 100. */
  readonly percent: number;
  /** The longest delay, for a point that delays something. */
  readonly delayUs: number;
}

/** The id of the region, or the encoded key, that an event concerns. */
export type Subject = number | string;

/** A delay is halved up to this many times, so that one point opens windows of several sizes. */
const HALVINGS = 3;

/** A fault point that is on. It has its own random stream, so it shrinks independently. */
export class ActivePoint implements ActiveFault<PointFault> {
  hits = 0;
  private readonly held = new Map<() => void, Process>();

  constructor(
    readonly label: string,
    readonly fault: PointFault,
    readonly rng: Rng,
  ) {}

  /** A random delay of at least 1 µs. */
  delayUs(): number {
    const mostUs = Math.ceil(this.fault.delayUs / 2 ** this.rng.nextInt(HALVINGS + 1));
    return 1 + this.rng.nextInt(mostUs);
  }

  /** Runs an action of a process after a random delay, or when the point is turned off. */
  postpone(process: Process, action: () => void): void {
    const once = (): void => {
      if (this.held.delete(once)) action();
    };
    this.held.set(once, process);
    process.after(this.delayUs(), once);
  }

  /** No delay outlasts the fault, so liveness bounds can start at its end. */
  release(): void {
    for (const [action, process] of this.held) process.after(0, action);
  }
}

/**
 * The fault points of a world, as FoundationDB's BUGGIFY: named places where the code can take a
 * legal but rare turn. A point that is off draws no random number and schedules no event.
 */
export class Points implements Faulty<PointFault> {
  activeFaults: readonly ActivePoint[] = [];
  isAnyOn = false;
  /** How often each point has fired, and how often each marked path was taken. */
  readonly counts: Map<string, number> = new Map();
  /** When each point last fired, plus the longest delay that this may have caused. */
  readonly actedUntilUs: Map<string, number> = new Map();
  /** Called for each point that fires and for each mark in the code, so that faults can follow. */
  onEvent: (name: string, subject: Subject | undefined) => void = () => {};
  /** Only in a replay that records its traffic. */
  onFired: ((name: string, subject: Subject | undefined) => void) | undefined = undefined;
  private readonly byPoint = new Map<string, readonly ActivePoint[]>();
  /** How often each point was passed while on. A stream that never fired must not be used again. */
  private readonly passes = new Map<string, number>();

  constructor(
    private readonly seed: string,
    private readonly nowUs: () => number,
  ) {}

  impose(label: string, fault: PointFault): void {
    // Not keyed by the label, which changes when a shrink moves the fault in time.
    const rng = new Rng(this.seed, `point/${fault.point}/${this.passes.get(fault.point) ?? 0}`);
    this.update(fault.point, withFault(this.activeFaults, new ActivePoint(label, fault, rng)));
  }

  lift(label: string): void {
    const rest = withoutFault(this.activeFaults, label);
    for (const lifted of this.activeFaults.filter((active) => active.label === label)) {
      this.update(lifted.fault.point, rest);
      lifted.release();
    }
  }

  /** The code passes a point. Returns it if it fires. */
  pass(point: string, subject?: Subject): ActivePoint | undefined {
    const candidates = this.isAnyOn ? this.byPoint.get(point) : undefined;
    if (candidates === undefined || candidates.length === 0) return undefined;
    this.passes.set(point, (this.passes.get(point) ?? 0) + 1);
    const fired = candidates.find(({ rng, fault }) => rng.chance(fault.percent, 100));
    if (fired === undefined) return undefined;
    fired.hits++;
    this.actedUntilUs.set(point, this.nowUs() + fired.fault.delayUs);
    this.onFired?.(point, subject);
    this.count(point, subject);
    return fired;
  }

  count(name: string, subject?: Subject): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
    this.onEvent(name, subject);
  }

  private update(point: string, activeFaults: readonly ActivePoint[]): void {
    this.activeFaults = activeFaults;
    this.isAnyOn = activeFaults.length > 0;
    const own = activeFaults.filter(({ fault }) => fault.point === point);
    this.byPoint.set(point, own);
  }
}
