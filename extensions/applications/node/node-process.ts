import type { CaseRandom } from '../../../cases/shared/case-definition.ts';
import { VIRTUAL_EPOCH_US } from '../../../cluster/shared/calendar.ts';
import type { Kernel } from './kernel.ts';
import type { Loop } from './loop.ts';
import { Sockets } from './sockets.ts';
import { locationOf } from './source-positions.ts';
import type { Timer } from './timer-queue.ts';

/** Immediates without another callback in between, after which a process counts as polling. */
const IMMEDIATES_MAX = 200;
const POLL_US = 1000;
/** Number of clock reads in one callback after which a process counts as busy-waiting. */
const CLOCK_READS_MAX = 100_000;

/** The facts that a process is started with. */
export interface Identity {
  /** `app-0`; also its host name. */
  readonly name: string;
  readonly pid: number;
  readonly startedUs: number;
}

/** The state behind Node's clocks, timers, randomness and sockets, for one simulated process. */
export abstract class NodeProcess {
  isAlive = true;
  readonly sockets: Sockets = new Sockets(this);
  abstract readonly kernel: Kernel;
  readonly numbers: CaseRandom;
  /** A stream of its own, so that refilling a pool of random bytes changes no other number. */
  readonly bytes: CaseRandom;
  /** Calls of `host.outside` in progress. */
  outsideCalls = 0;
  private immediates = 0;
  private clockReads = 0;
  /** Time that it has spent in busy waits, by which its clocks are ahead. */
  private busyUs = 0;

  constructor(
    readonly identity: Identity,
    readonly loop: Loop,
    random: (label: string) => CaseRandom,
  ) {
    this.numbers = random('numbers');
    this.bytes = random('bytes');
  }

  get name(): string {
    return this.identity.name;
  }

  /** Does not start at 0, because a package of the test's process keeps earlier values. */
  monotonicUs(): number {
    if (++this.clockReads > CLOCK_READS_MAX) this.busyUs += 100;
    return this.loop.nowUs() + this.busyUs;
  }

  uptimeUs(): number {
    return this.monotonicUs() - this.identity.startedUs;
  }

  wallMs(): number {
    return Math.floor((VIRTUAL_EPOCH_US + this.monotonicUs()) / 1000);
  }

  listensOn(port: number): boolean {
    return this.sockets.servers.has(port);
  }

  /** Runs a callback of the process now. */
  abstract run(callback: () => unknown): void;

  /** Called after random values were drawn, with the buffer that took them, if any. */
  drewRandom(_view?: ArrayBufferView): void {}

  /** Runs a callback in a turn of its own, or `discard` if the process has died by then. */
  post(callback: () => unknown, discard?: () => void): void {
    this.loop.post(() => {
      this.immediates = 0;
      this.clockReads = 0;
      if (!this.isAlive) discard?.();
      this.run(callback);
    });
  }

  addTimer(delayUs: number, timer: Timer): void {
    this.loop.timers.add({ dueUs: this.loop.nowUs() + delayUs, owner: this, timer });
  }

  after(delayUs: number, fire: () => void): void {
    this.addTimer(delayUs, { isLive: () => true, hasRef: () => true, fire });
  }

  /** Runs an immediate. If the process does nothing else, it is delayed so that time passes. */
  runImmediate(callback: () => unknown): void {
    if (++this.immediates <= IMMEDIATES_MAX) this.run(callback);
    else {
      this.after(POLL_US, () => {
        this.immediates = IMMEDIATES_MAX;
        callback();
      });
    }
  }

  /** Delivers the result of real work in the order of the calls. */
  waitFor<T>(work: Promise<T>): Promise<T> {
    work.catch(() => {});
    return new Promise((resolve) => this.post(() => resolve(work)));
  }

  /** Reports something that the seed does not control. */
  escaped(what: string, at: Error): void {
    this.kernel.escaped(what + locationOf(at));
  }
}
