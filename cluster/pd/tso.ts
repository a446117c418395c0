/**
 * The timestamp oracle, as a state machine without its own clock or disk. A window of timestamps is
 * persisted *before* any of it is used. Otherwise a leader could issue a timestamp and die before
 * persisting it, and its successor could issue the same one again.
 *
 * ```
 *   physical ──────▶            saved
 *   ├──── issued ────┼──── may be issued ────┤  never without saving first
 * ```
 *
 * Source: PD `server/tso` (v6.0.0).
 */
import type { Bugs } from '../shared/bugs.ts';
import { composeTs, LOGICAL_PER_MS } from '../shared/timestamp.ts';

/** How far ahead a window reaches, ms (`tso-save-interval`). */
export const SAVE_INTERVAL_MS = 3000;
/** Differences up to this are ignored, ms (`updateTimestampGuard`). */
const GUARD_MS = 1;

/** The window that the oracle must persist before it continues. */
export interface TsoStep {
  /** New upper bound to save, ms; undefined if the saved one will do. */
  readonly saveMs: number | undefined;
  /** Physical part to publish once that is saved. */
  readonly physicalMs: number;
}

/** State of the oracle on the member that leads. */
export class Tso {
  private physicalMs = 0;
  private logical = 0;
  /** The upper bound, as far as this member itself saved it. */
  savedMs = 0;
  private serving = false;

  constructor(private readonly bugs: Bugs) {}

  /** On becoming leader: starts above everything that a predecessor may have issued. */
  sync(nowMs: number, savedMs: number): TsoStep {
    this.savedMs = savedMs;
    const physicalMs = nowMs - savedMs < GUARD_MS ? savedMs + GUARD_MS : nowMs;
    return { saveMs: physicalMs + SAVE_INTERVAL_MS, physicalMs };
  }

  /**
   * The 50 ms tick. If the clock went back, the physical part stays and the logical part keeps
   * counting.
   */
  tick(nowMs: number): TsoStep | undefined {
    if (!this.serving) return undefined;
    let next = this.physicalMs;
    if (nowMs - this.physicalMs > GUARD_MS || this.goesBack(nowMs)) next = nowMs;
    else if (this.logical > LOGICAL_PER_MS / 2) next = this.physicalMs + 1;
    else return undefined;
    const saveMs = this.savedMs - next <= GUARD_MS ? next + SAVE_INTERVAL_MS : undefined;
    return { saveMs, physicalMs: next };
  }

  /** How long the ticks will need no new window, at most one window's length. */
  untilSaveMs(nowMs: number): number {
    return Math.min(SAVE_INTERVAL_MS, this.savedMs - GUARD_MS - Math.max(nowMs, this.physicalMs));
  }

  /** A step's window has been saved (or needed no saving): its physical part may be used. */
  publish(step: TsoStep): void {
    if (step.saveMs !== undefined) this.savedMs = step.saveMs;
    if (step.physicalMs > this.physicalMs || this.goesBack(step.physicalMs)) {
      this.physicalMs = step.physicalMs;
      this.logical = 0;
    }
    this.serving = true;
  }

  private goesBack(ms: number): boolean {
    return ms < this.physicalMs && this.bugs.has('tso.physicalFollowsClockBack');
  }

  /** No longer leader. */
  reset(): void {
    this.serving = false;
    this.physicalMs = 0;
    this.logical = 0;
  }

  /**
   * The last of `count` new timestamps; undefined if the logical part is exhausted until the next
   * tick.
   */
  allocate(count: number): number | undefined {
    if (!this.serving || this.logical + count >= LOGICAL_PER_MS) return undefined;
    this.logical += count;
    return composeTs(this.physicalMs, this.logical);
  }
}
