import { TimerQueue } from './timer-queue.ts';

/**
 * An event loop on virtual time. As in Node, each callback gets a turn of its own, followed by its
 * ticks and promises. A callback runs only once all real work, such as reading a file, has ended.
 */
export abstract class Loop {
  readonly timers = new TimerQueue();
  isStopped = false;
  private readonly ready: (() => void)[] = [];

  abstract nowUs(): number;

  post(callback: () => void): void {
    this.ready.push(callback);
  }

  /** The next callback that can run without time passing. */
  protected take(): (() => void) | undefined {
    if (this.ready.length === 0) this.postDueTimer();
    return this.ready.shift();
  }

  private postDueTimer(): void {
    const next = this.timers.peek();
    if (next === undefined || next.dueUs > this.nowUs()) return;
    const { owner, timer } = next;
    this.timers.removeNext();
    owner.post(() => timer.isLive() && timer.fire(), timer.discard);
  }
}
