import type { Process } from './process.ts';
import { Gate, type Wait } from './task.ts';

/** A first-in, first-out lock between tasks of one process. */
export class Mutex {
  private held = false;
  private readonly waiting: Gate[] = [];

  /** Takes the lock if it is free. If this fails, call `wait`. */
  tryLock(): boolean {
    if (this.held) return false;
    this.held = true;
    return true;
  }

  /** Parks until the lock has been handed over. */
  *wait(process: Process): Wait<void> {
    const gate = new Gate();
    this.waiting.push(gate);
    yield* gate.wait(process);
  }

  /** Hands the lock to the task that has waited longest, which resumes at once. */
  unlock(): void {
    const next = this.waiting.shift();
    if (next === undefined) this.held = false;
    else next.open(undefined);
  }

  /** Number of waiting tasks. */
  get length(): number {
    return this.waiting.length;
  }
}
