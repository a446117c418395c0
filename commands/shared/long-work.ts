import { span } from '../../base/virtual-time.ts';
import type { OutputFlags } from '../../runner/request/common-flags.ts';
import { ERASE_LINE, type ProgressStream, progressLine } from '../../runner/run/progress-line.ts';
import { Interrupt } from './interrupt.ts';

/** Interval between progress updates, on a terminal and elsewhere; wall ms. */
const TERMINAL_MS = 1000;
const PLAIN_MS = 15_000;

export interface WorkState {
  /** Segments of the progress line, such as `v8.5.0 12 %`. */
  readonly parts: readonly string[];
  /** Completed fraction of the work, 0 to 1. */
  readonly done: number;
}

/**
 * Shows the progress and the remaining time of a long command, and signals it to stop on an
 * interrupt.
 */
export class LongWork {
  private readonly startedMs = performance.now();
  private readonly stream: ProgressStream;
  private readonly timer: NodeJS.Timeout;
  private readonly interrupt: Interrupt;
  private readonly stopping = new AbortController();
  readonly stop = this.stopping.signal;

  /** @param stopMessage replaces the default message on an interrupt */
  constructor(
    { quiet, tied }: OutputFlags,
    private readonly state: () => WorkState,
    stopMessage?: string,
  ) {
    this.stream = quiet === true ? { write() {} } : process.stderr;
    const intervalMs = this.stream.isTTY === true ? TERMINAL_MS : PLAIN_MS;
    this.timer = setInterval(() => this.show(), intervalMs).unref();
    this.interrupt = new Interrupt((text) => {
      this.say(stopMessage ?? text);
      this.stopping.abort();
    }, tied);
  }

  readonly say = (text: string): void => {
    this.stream.write(`${this.stream.isTTY === true ? ERASE_LINE : ''}${text}\n`);
  };

  /** Clears the progress line and restores the default signal handling. */
  end(): void {
    clearInterval(this.timer);
    if (this.stream.isTTY === true) this.stream.write(ERASE_LINE);
    this.interrupt.dispose();
  }

  private show(): void {
    const { parts, done } = this.state();
    const leftUs = (1 - done) * ((performance.now() - this.startedMs) / done) * 1000;
    const left = done > 0 ? `about ${span(leftUs)} left` : 'time left unknown';
    this.stream.write(progressLine([left, ...parts], this.stream));
  }
}
