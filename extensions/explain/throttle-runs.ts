import { LogEntry } from '../../runner/logs/log-entry.ts';

const THROTTLE = /destroy one token now\."\] \[consumed=(\d+)\].* token count"=(\d+)\]$/;
/** Length of a timestamp up to its seconds. */
const SECOND_CHARS = 20;

/**
 * A statement can log thousands of throttle entries per second. After the first of a second, the
 * others are merged into their last one, with the fields `lines` and `peak`.
 */
export class ThrottleRuns {
  private run:
    | { text: string; node: string; remaining: number; peak: number; count: number }
    | undefined;

  constructor(private readonly take: (entry: LogEntry) => void) {}

  /** Returns whether an entry was merged into the current run. */
  absorbs(text: string, node: string): boolean {
    const [, consumed, tokens] = THROTTLE.exec(text) ?? [];
    const remaining = Number(tokens);
    const { run } = this;
    const isSameSecond = run?.node === node && text.startsWith(run.text.slice(0, SECOND_CHARS));
    if (run !== undefined && isSameSecond && remaining <= run.remaining) {
      run.text = text;
      run.remaining = remaining;
      run.peak = Math.max(run.peak, Number(consumed));
      run.count++;
      return true;
    }
    this.flush();
    // A prefix of a collector would be parsed as a part of the merged entry.
    if (tokens !== undefined && text[0] === '[' && text[5] === '/') {
      this.run = { text, node, remaining, peak: 0, count: 0 };
    }
    return false;
  }

  flush(): void {
    if (this.run === undefined) return;
    const { text, node, peak, count } = this.run;
    this.run = undefined;
    if (count > 0) this.take(new LogEntry(`${text} [lines=${count}] [peak=${peak}]`, node, ''));
  }
}
