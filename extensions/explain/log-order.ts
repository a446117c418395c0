import { count } from '../../base/counted.ts';
import { UsageError } from '../../base/usage-error.ts';
import type { LogEntry } from '../../runner/logs/log-entry.ts';
import { timeAt } from '../../runner/logs/log-time.ts';

/** This many changes of the timestamp determine the direction of a log. */
const SAMPLE_STEPS = 1000;
/** A log with its newest line first is buffered until its end. */
const MAX_BUFFERED = 500_000;

/** Delivers the entries of a log oldest first. Log viewers export the newest first. */
export class LogOrder {
  private previous = '';
  private forward = 0;
  private backward = 0;
  private buffer: LogEntry[] | undefined = [];

  constructor(
    private readonly name: string,
    private readonly take: (entry: LogEntry) => void,
  ) {}

  /** Samples the time of any entry, which starts at `head`. */
  sample(text: string, head: number): void {
    if (this.buffer === undefined || this.forward + this.backward >= SAMPLE_STEPS) return;
    const time = timeAt(text, head);
    if (time === '') return;
    if (time > this.previous) this.forward++;
    else if (time < this.previous) this.backward++;
    this.previous = time;
    const isDecided = this.forward + this.backward === SAMPLE_STEPS;
    if (isDecided && this.forward >= this.backward) this.release();
  }

  /** Takes a relevant entry. Throws a `UsageError` if there are too many to reverse. */
  add(entry: LogEntry): void {
    if (this.buffer === undefined) this.take(entry);
    else if (this.buffer.push(entry) > MAX_BUFFERED) {
      if (this.forward < this.backward) {
        const limit = `more than ${count(MAX_BUFFERED)} relevant entries`;
        throw new UsageError(`${this.name} has ${limit}, the newest first: reverse it with tac`);
      }
      this.release();
    }
  }

  end(): void {
    // The first timestamp always counts as a step forward.
    if (this.forward > 0 && this.backward > this.forward - 1) this.buffer?.reverse();
    this.release();
  }

  private release(): void {
    const { buffer } = this;
    this.buffer = undefined;
    for (const entry of buffer ?? []) this.take(entry);
  }
}
