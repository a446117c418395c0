import { Socket } from 'node:net';
import { isatty } from 'node:tty';
import { EXIT } from '../../runner/store/exit-code.ts';

const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

/**
 * One interrupt can arrive more than once: from the terminal and from npx, or from `timeout` to the
 * process and to its group. Signals within this wall time (ms) count as one.
 */
const DEBOUNCE_MS = 1000;

/** How often to check that npx is still running; wall ms. */
const POLL_MS = 500;

/**
 * Graceful shutdown. On the first interrupt the work ends early, and is checked and saved;
 * on the second the process exits immediately. An interrupt is:
 *
 * 1. SIGINT or SIGTERM.
 * 2. SIGHUP, if there is a terminal. Without one it is ignored, because Node resets the disposition
 *    that `nohup` sets.
 * 3. The exit of npx, which does not forward signals.
 * 4. The end of standard input, with `--tied`.
 */
export class Interrupt {
  asked = false;
  private askedMs = 0;
  private readonly watch: NodeJS.Timeout | undefined;

  /** @param onSecondInterrupt called on the second interrupt */
  constructor(
    private readonly notify: (text: string) => void,
    tied = false,
    private readonly onSecondInterrupt: () => void = () => process.exit(EXIT.unknown),
  ) {
    for (const signal of SIGNALS) process.on(signal, this.handle);
    process.on('SIGHUP', [0, 1, 2].some(isatty) ? this.handle : ignore);
    if (tied) this.watchInput();
    const { npm_lifecycle_event: starter } = process.env;
    if (starter === 'npx') this.watch = this.watchNpx();
  }

  /** Restores the default signal handling. */
  dispose(): void {
    clearInterval(this.watch);
    for (const signal of SIGNALS) process.off(signal, this.handle);
    process.off('SIGHUP', this.handle).off('SIGHUP', ignore);
  }

  /** A pipe that is only watched must not keep the process alive. */
  private watchInput(): void {
    const { stdin } = process;
    stdin.once('end', this.handle).resume();
    if (stdin instanceof Socket) stdin.unref();
  }

  /** npx waits for its child, so a new parent means that npx has died. */
  private watchNpx(): NodeJS.Timeout {
    const parent = process.ppid;
    const timer = setInterval(() => {
      if (process.ppid === parent) return;
      clearInterval(timer);
      this.handle();
    }, POLL_MS);
    return timer.unref();
  }

  private readonly handle = (): void => {
    const ms = performance.now();
    if (!this.asked) {
      this.asked = true;
      this.askedMs = ms;
      this.notify('stopping and saving the results (press Ctrl-C again to stop at once)');
    } else if (ms - this.askedMs > DEBOUNCE_MS) this.onSecondInterrupt();
  };
}

function ignore(): void {}
