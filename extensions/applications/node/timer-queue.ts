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
  /** A binary heap. */
  private readonly heap: (QueuedTimer & { readonly sequence: number })[] = [];
  private sequence = 0;

  add(queued: QueuedTimer): void {
    const { heap } = this;
    let at = heap.push({ ...queued, sequence: this.sequence++ }) - 1;
    while (at > 0 && this.swapIfEarlier(at, (at - 1) >> 1)) at = (at - 1) >> 1;
  }

  /** The next timer that will fire. */
  peek(): QueuedTimer | undefined {
    for (let next = this.heap[0]; next !== undefined; next = this.heap[0]) {
      if (!next.owner.isAlive) next.timer.discard?.();
      else if (next.timer.isLive()) return next;
      this.removeNext();
    }
    return undefined;
  }

  removeNext(): void {
    const { heap } = this;
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return;
    heap[0] = last;
    for (let at = 0; ; ) {
      const left = 2 * at + 1;
      const child = this.isEarlier(left + 1, left) ? left + 1 : left;
      if (!this.swapIfEarlier(child, at)) return;
      at = child;
    }
  }

  hasRef(): boolean {
    return this.heap.some(({ timer }) => timer.isLive() && timer.hasRef());
  }

  discardAll(): void {
    for (const { timer } of this.heap.splice(0)) timer.discard?.();
  }

  private isEarlier(i: number, j: number): boolean {
    const [a, b] = [this.heap[i], this.heap[j]];
    if (a === undefined || b === undefined) return false;
    return a.dueUs < b.dueUs || (a.dueUs === b.dueUs && a.sequence < b.sequence);
  }

  private swapIfEarlier(child: number, parent: number): boolean {
    const [a, b] = [this.heap[child], this.heap[parent]];
    if (a === undefined || b === undefined || !this.isEarlier(child, parent)) return false;
    this.heap[child] = b;
    this.heap[parent] = a;
    return true;
  }
}
