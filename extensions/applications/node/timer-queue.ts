import TinyQueue from 'tinyqueue';
import type { NodeProcess } from './node-process.ts';

export interface Timer {
  /** False once it was cleared or restarted. */
  isLive(): boolean;
  /** Whether it keeps its process from exiting. */
  hasRef(): boolean;
  fire(): void;
  /** Frees its resources, because its process has died. */
  discard?(): void;
}

export interface QueuedTimer {
  readonly dueUs: number;
  readonly owner: NodeProcess;
  readonly timer: Timer;
}

/**
 * Timers, by time and then by creation. They wait here rather than in the
 * simulator's queue, so that a timeout that is cleared in time costs no event.
 */
export class TimerQueue {
  private readonly heap = new TinyQueue<QueuedTimer & { readonly sequence: number }>(
    [],
    (a, b) => a.dueUs - b.dueUs || a.sequence - b.sequence,
  );
  private sequence = 0;

  add(queued: QueuedTimer): void {
    this.heap.push({ ...queued, sequence: this.sequence++ });
  }

  /** The next timer that will fire. */
  peek(): QueuedTimer | undefined {
    for (let next = this.heap.peek(); next !== undefined; next = this.heap.peek()) {
      if (!next.owner.isAlive) next.timer.discard?.();
      else if (next.timer.isLive()) return next;
      this.removeNext();
    }
    return undefined;
  }

  removeNext(): void {
    this.heap.pop();
  }

  hasRef(): boolean {
    return this.heap.data.some(({ timer }) => timer.isLive() && timer.hasRef());
  }

  discardAll(): void {
    while (this.heap.length > 0) this.heap.pop()?.timer.discard?.();
  }
}
