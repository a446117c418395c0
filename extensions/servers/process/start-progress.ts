import { shapeOf } from './last-lines.ts';

/** Even a server that keeps logging new lines is given up after this many timeouts. */
const MAX_TIMEOUTS = 15;

/** Tells a slow start from one that is stuck: a server that only retries repeats its lines. */
export class StartProgress {
  private readonly seen = new Set<string>();
  private known = 0;
  private progressMs = 0;

  constructor(private readonly timeoutMs: number) {}

  readonly add = (line: string): void => void this.seen.add(shapeOf(line));

  /** Why the wait should end, this long after the launch; undefined while there is hope. */
  failureAfter(elapsedMs: number): string | undefined {
    const { seen, timeoutMs } = this;
    if (seen.size > this.known) this.progressMs = elapsedMs;
    this.known = seen.size;
    const silence = `no response after ${Math.round(elapsedMs / 1000)} s`;
    if (elapsedMs > MAX_TIMEOUTS * timeoutMs) return silence;
    if (elapsedMs - this.progressMs <= timeoutMs) return undefined;
    return `${silence}, and no progress in its log for ${timeoutMs / 1000} s (start-timeout)`;
  }
}
