import { shapeOf } from '../../observe/logs/log-excerpt.ts';
import { RotatingTail } from '../../observe/logs/rotating-tail.ts';

/** Even a server that keeps logging new lines is given up after this many timeouts. */
const MAX_TIMEOUTS = 15;

/** Tells a slow start from one that is stuck: a server that only retries repeats its lines. */
export class StartProgress {
  private readonly tails: readonly RotatingTail[];
  private readonly seen = new Set<string>();
  private progressMs = 0;

  constructor(
    logFiles: readonly string[],
    private readonly timeoutMs: number,
  ) {
    this.tails = logFiles.map((path) => new RotatingTail(path));
  }

  /** Why the wait should end, this long after the launch; undefined while there is hope. */
  failureAfter(elapsedMs: number): string | undefined {
    const { seen, timeoutMs } = this;
    const known = seen.size;
    for (const tail of this.tails) tail.read((line) => seen.add(shapeOf(line)));
    if (seen.size > known) this.progressMs = elapsedMs;
    const silence = `no response after ${Math.round(elapsedMs / 1000)} s`;
    if (elapsedMs > MAX_TIMEOUTS * timeoutMs) return silence;
    if (elapsedMs - this.progressMs <= timeoutMs) return undefined;
    return `${silence}, and no progress in its log for ${timeoutMs / 1000} s (start-timeout)`;
  }
}
