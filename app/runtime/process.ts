import { EventEmitter } from 'node:events';
import type { Server } from 'node:net';
import type { CaseRandom } from '../../cases/case-definition.ts';
import { VIRTUAL_EPOCH_US } from '../../cluster/shared/calendar.ts';
import { locationOf } from '../modules/source-positions.ts';
import { scopes, unscoped } from '../node/scope.ts';
import { ConnectionFaults } from '../sql/connection-faults.ts';
import type { Activity } from '../sql/statement.ts';
import type { Machine } from './machine.ts';
import type { Timer } from './timer-queue.ts';

/** Immediates without another callback in between, after which a process counts as polling. */
const IMMEDIATES_MAX = 200;
const POLL_US = 1000;
/** Number of clock reads in one callback after which a process counts as busy-waiting. */
const CLOCK_READS_MAX = 100_000;

/** Name of the process that runs the code of the definition itself. */
export const TEST_PROCESS = 'test';

/** The end of a process that no fault has killed. */
export interface Crash {
  /** A clause: `died of an uncaught exception: …`. */
  readonly cause: string;
  /** The request in whose code it happened. */
  readonly request: Activity | undefined;
}

/** One life of an instance, from its start to its death, which takes its timers and sockets. */
export class SimulatedProcess {
  isAlive = true;
  /** Listeners that it has registered with `process.on`. */
  readonly events = new EventEmitter();
  /** Its listening servers, by port. */
  readonly servers = new Map<number, Server>();
  /** Called when it dies. */
  readonly onDeath = new Set<(crash: Crash | undefined) => void>();
  readonly numbers: CaseRandom;
  /** A stream of its own, so that refilling a pool of random bytes changes no other number. */
  readonly bytes: CaseRandom;
  /** Calls of `host.outside` in progress. */
  outsideCalls = 0;
  private readonly startedUs: number;
  private immediates = 0;
  private clockReads = 0;
  /** Time that it has spent in busy waits, by which its clocks are ahead. */
  private busyUs = 0;
  /** The callbacks that it has missed while suspended. */
  private missed: (() => void)[] | undefined = undefined;

  constructor(
    readonly machine: Machine,
    readonly name: string,
    readonly faults = new ConnectionFaults(machine, name),
  ) {
    const life = ++machine.lives;
    this.numbers = machine.random(`app/${name}/${life}`);
    this.bytes = machine.random(`app/${name}/${life}/bytes`);
    this.startedUs = machine.cluster.nowUs();
  }

  /** Does not start at 0, because packages shared with other processes keep earlier values. */
  monotonicUs(): number {
    if (++this.clockReads > CLOCK_READS_MAX) this.busyUs += 100;
    return this.machine.cluster.nowUs() + this.busyUs;
  }

  uptimeUs(): number {
    return this.monotonicUs() - this.startedUs;
  }

  wallMs(): number {
    return Math.floor((VIRTUAL_EPOCH_US + this.monotonicUs()) / 1000);
  }

  /** Runs a callback of the process now, unless it is dead. */
  run(callback: () => unknown): void {
    if (!this.isAlive || this.machine.isStopped) return;
    if (this.missed !== undefined) {
      this.missed.push(() => this.run(callback));
      return;
    }
    try {
      callback();
    } catch (error) {
      scopes.run({ process: this }, () => this.failed('uncaughtException', error));
    }
  }

  /** Runs a callback in a turn of its own, or `discard` if the process has died by then. */
  post(callback: () => unknown, discard?: () => void): void {
    this.machine.loop.post(() => {
      this.immediates = 0;
      this.clockReads = 0;
      if (!this.isAlive) discard?.();
      this.run(callback);
    });
  }

  addTimer(delayUs: number, timer: Timer): void {
    const dueUs = this.machine.cluster.nowUs() + delayUs;
    this.machine.loop.timers.add({ dueUs, owner: this, timer });
  }

  after(delayUs: number, fire: () => void): void {
    this.addTimer(delayUs, { isLive: () => true, fire });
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

  /** Runs work of the process. Rejects with a sentence if the process dies first. */
  call<T>(work: () => T | Promise<T>, request?: Activity): Promise<T> {
    return new Promise((resolve, reject) => {
      const die = (crash?: Crash): void => reject(`${this.name} ${crash?.cause ?? 'was killed'}`);
      if (!this.isAlive) return die();
      this.onDeath.add(die);
      this.post(() => {
        const result = scopes.run({ process: this, request }, async () => work());
        result.then(resolve, reject).finally(() => this.onDeath.delete(die));
      });
    });
  }

  /** Stops virtual time for real work, and delivers the result in the order of the calls. */
  waitFor<T>(work: Promise<T>): Promise<T> {
    // The simulation is waiting already, and delivers nothing until then.
    if (this.outsideCalls > 0) return work;
    const release = this.machine.realWork.hold(this);
    work.then(release, release);
    return new Promise((resolve) => this.post(() => resolve(work)));
  }

  /** As SIGSTOP does. */
  suspend(): void {
    this.missed ??= [];
  }

  resume(): void {
    for (const callback of this.missed ?? []) this.machine.loop.post(callback);
    this.missed = undefined;
  }

  /** As SIGKILL does: no `finally` block runs, and the kernel closes its connections. */
  kill(crash?: Crash): void {
    if (!this.isAlive) return;
    this.isAlive = false;
    unscoped(() => {
      for (const listener of this.onDeath) listener(crash);
    });
    this.onDeath.clear();
  }

  /** Handles an error that nothing has caught, as Node does. */
  failed(
    event: 'uncaughtException' | 'unhandledRejection',
    error: unknown,
    detail?: unknown,
  ): void {
    if (!this.isAlive) return;
    const { events } = this;
    const isRejection = event === 'unhandledRejection';
    try {
      if (isRejection && events.emit(event, error, detail)) return;
      if (events.emit('uncaughtException', error, event)) return;
      this.crash(
        `died of an ${isRejection ? 'unhandled rejection' : 'uncaught exception'}:`,
        error,
      );
    } catch (thrown) {
      this.crash(`died in its ${event} listener:`, thrown);
    }
  }

  crash(how: string, error: unknown): void {
    const isError = error instanceof Error;
    if (isError) this.log(error.stack ?? error.message);
    const text = isError ? error.message + locationOf(error) : String(error);
    this.kill({ cause: `${how} ${text}`, request: scopes.getStore()?.request });
  }

  log(text: string): void {
    if (this.isAlive) this.machine.log(this.name, text);
  }

  /** Reports something that the seed does not control. */
  escaped(what: string, at: Error): void {
    this.machine.observer.unrepeatable(`${this.name} used ${what}${locationOf(at)}`);
  }
}
