import { span } from '../../reports/virtual-time.ts';
import { type ProgressStream, replaceable } from '../../runner/run/progress.ts';
import { Interrupt } from './interrupt.ts';
import type { OutputFlags } from './outcome.ts';

/** A terminal line is rewritten this often, and a plain line printed; wall ms. */
const TERMINAL_MS = 1000;
const PLAIN_MS = 15_000;
const ERASE_LINE = '\r\u001b[2K';

interface WorkState {
  /** Its parts in words, such as `v8.5.0 12 %`. */
  readonly parts: readonly string[];
  /** The share of all work that is done, 0 to 1. */
  readonly done: number;
}

/**
 * Shows how far the long work of a command is and how long it will take, in one rewritten line or
 * in plain ones, and tells it when it is to stop.
 */
export class LongWork {
  private readonly startedMs = performance.now();
  private readonly stream: ProgressStream;
  private readonly timer: NodeJS.Timeout;
  private readonly interrupt: Interrupt;
  private readonly stopping = new AbortController();
  readonly stop = this.stopping.signal;

  /** @param farewell said when it is asked to stop, if not the usual words */
  constructor(
    { quiet, tied }: OutputFlags,
    private readonly state: () => WorkState,
    farewell?: string,
  ) {
    this.stream = quiet === true ? { write() {} } : process.stderr;
    const intervalMs = this.stream.isTTY === true ? TERMINAL_MS : PLAIN_MS;
    this.timer = setInterval(() => this.show(), intervalMs).unref();
    this.interrupt = new Interrupt((text) => {
      this.say(farewell ?? text);
      this.stopping.abort();
    }, tied);
  }

  readonly say = (text: string): void => {
    this.stream.write(`${this.stream.isTTY === true ? ERASE_LINE : ''}${text}\n`);
  };

  /** Leaves the terminal clean, and gives signals their usual meaning back. */
  end(): void {
    clearInterval(this.timer);
    if (this.stream.isTTY === true) this.stream.write(ERASE_LINE);
    this.interrupt.dispose();
  }

  private show(): void {
    const { parts, done } = this.state();
    const leftUs = (1 - done) * ((performance.now() - this.startedMs) / done) * 1000;
    const all = [...parts, done > 0 ? `about ${span(leftUs)} left` : 'time left unknown'];
    this.stream.write(
      this.stream.isTTY === true ? replaceable(all, this.stream) : `${all.join(' · ')}\n`,
    );
  }
}
