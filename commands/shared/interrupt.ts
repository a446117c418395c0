import { Socket } from 'node:net';
import { isatty } from 'node:tty';
import { EXIT } from '../../runner/store/exit-code.ts';

const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

/**
 * One wish to end may arrive several times: from the terminal and from npx, or from `timeout` to
 * the process and to its group. Wall ms.
 */
const ONE_WISH_MS = 1000;

/** Interval of the checks that npx still runs; wall ms. */
const LOOK_MS = 500;

/**
 * The wish to end. At first the run ends at its next step, is judged as far as it came, and
 * everything is written; the second time the process ends at once. It comes
 *
 * 1. as Ctrl-C, or from `kill`, `timeout` or a service manager;
 * 2. by the end of the terminal. A process without one, as under `nohup`, goes on: Node forgets at
 *    its start that the signal was to be ignored;
 * 3. by the death of npx, which a signal ends without being passed on;
 * 4. for a run that is tied to the process that started it, by the end of standard input.
 */
export class Interrupt {
  asked = false;
  private askedMs = 0;
  private readonly watch: NodeJS.Timeout | undefined;

  /** @param again called when asked a second time */
  constructor(
    private readonly tell: (text: string) => void,
    tied = false,
    private readonly again: () => void = () => process.exit(EXIT.unknown),
  ) {
    for (const signal of SIGNALS) process.on(signal, this.handle);
    process.on('SIGHUP', [0, 1, 2].some(isatty) ? this.handle : ignore);
    if (tied) this.watchInput();
    const { npm_lifecycle_event: starter } = process.env;
    if (starter === 'npx') this.watch = this.watchNpx();
  }

  /** Gives the signals their usual meaning back. */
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

  /** Npx waits for its child, so a new parent means that it is gone. */
  private watchNpx(): NodeJS.Timeout {
    const parent = process.ppid;
    const timer = setInterval(() => {
      if (process.ppid === parent) return;
      clearInterval(timer);
      this.handle();
    }, LOOK_MS);
    return timer.unref();
  }

  private readonly handle = (): void => {
    const ms = performance.now();
    if (!this.asked) {
      this.asked = true;
      this.askedMs = ms;
      this.tell('stopping, and writing the results (press Ctrl-C again to stop at once)');
    } else if (ms - this.askedMs > ONE_WISH_MS) this.again();
  };
}

function ignore(): void {}
