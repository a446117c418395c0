import { EventEmitter } from 'node:events';
import type { RequestId } from '../node/kernel.ts';
import { NodeProcess } from '../node/node-process.ts';
import { type AsyncScope, activeScope, scopes, unscoped } from '../node/scope.ts';
import { errorText } from '../node/source-positions.ts';
import { ConnectionFaults } from '../sql/connection-faults.ts';
import { LostConnections } from '../sql/lost-connections.ts';
import type { Activity } from '../sql/statement.ts';
import type { Machine } from './machine.ts';
import { ProcessKernel } from './process-kernel.ts';
import { refilled } from './random-pools.ts';

/** Name of the process that runs the code of the definition itself. */
export const TEST_PROCESS = 'test';

const FIRST_PID = 1000;
/** Lines of output that a failure shows. */
const OUTPUT_LINES = 12;

/** The end of a process that no fault has killed. */
export interface ProcessCrash {
  /** A clause: `died of an uncaught exception: …`. */
  readonly cause: string;
  /** The request in whose code it happened. */
  readonly request: Activity | undefined;
  readonly exitCode?: number | undefined;
}

/** A part of a simulated process that runs in a real one. */
export interface Child {
  isRemote(value: unknown): boolean;
  codeBytes(): number;
  kill(): void;
}

/**
 * One life of an instance, from its start to its death, which takes its timers and sockets. The
 * application runs in its child process, and the functions of the definition run here.
 */
export class SimulatedProcess extends NodeProcess {
  readonly kernel: ProcessKernel = new ProcessKernel(this, this.sockets);
  /** Absent until the definition imports a file or runs a command. */
  child: Child | undefined = undefined;
  /** Whether its child outlives it, without timers and sockets, so that its exports stay usable. */
  lingers = false;
  /** Listeners that the definition has registered with `process.on`. */
  readonly events = new EventEmitter();
  /** The owners of its listening servers, by port. */
  readonly servers = new Map<number, ProcessKernel>();
  readonly lostConnections = new LostConnections();
  readonly onListen = new Set<() => void>();
  /** Called when it dies. */
  readonly onDeath = new Set<(crash: ProcessCrash | undefined) => void>();
  /** Why it has ended, unless it was killed. */
  ending: ProcessCrash | undefined = undefined;
  /** The last lines that it has written. */
  readonly output: string[] = [];
  /** The callbacks that it has missed while suspended. */
  private missed: (() => void)[] | undefined = undefined;

  constructor(
    readonly machine: Machine,
    name: string,
    readonly faults = new ConnectionFaults(machine, name),
  ) {
    const life = ++machine.lives;
    const identity = { name, pid: FIRST_PID + life, startedUs: machine.cluster.nowUs() };
    super(identity, machine.loop, (label) => machine.random(`app/${name}/${life}/${label}`));
  }

  /** Does nothing if the process is dead. */
  run(callback: () => unknown): void {
    if (!this.isAlive || this.loop.isStopped) return;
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

  /** Runs work of the process. Rejects with a sentence if the process dies first. */
  call<T>(work: () => T | Promise<T>, activity?: Activity): Promise<T> {
    const request = activity && this.machine.requests.push(activity) - 1;
    return new Promise((resolve, reject) => {
      const die = (crash?: ProcessCrash): void =>
        reject(`${this.name} ${crash?.cause ?? 'was killed'}`);
      if (!this.isAlive) return die(this.ending);
      this.onDeath.add(die);
      this.post(() => {
        const result = scopes.run({ process: this, request }, async () => work());
        result.then(resolve, reject).finally(() => this.onDeath.delete(die));
      });
    });
  }

  /** Also stops virtual time for the work. */
  override waitFor<T>(work: Promise<T>): Promise<T> {
    // The simulation is waiting already, and delivers nothing until then.
    if (this.outsideCalls > 0) return work;
    const release = this.machine.loop.realWork.hold(this);
    work.then(release, release);
    return super.waitFor(work);
  }

  /** Includes the servers of its child. */
  override listensOn(port: number): boolean {
    return this.servers.has(port);
  }

  override drewRandom(view?: ArrayBufferView): void {
    this.machine.noteRandomDraw();
    if (view !== undefined) refilled(view);
  }

  /** As SIGSTOP does. */
  suspend(): void {
    this.missed ??= [];
  }

  resume(): void {
    for (const callback of this.missed ?? []) this.loop.post(callback);
    this.missed = undefined;
  }

  /** As SIGKILL does: no `finally` block runs, and the kernel closes its connections. */
  kill(crash?: ProcessCrash): void {
    if (!this.isAlive) return;
    this.isAlive = false;
    this.ending = crash;
    unscoped(() => {
      if (!this.lingers) this.child?.kill();
      this.sockets.abandon();
      for (const listener of this.onDeath) listener(crash);
    });
    this.onDeath.clear();
  }

  /** Handles an error of the definition's code that nothing has caught, as Node does. */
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

  crash(how: string, error: unknown, exitCode?: number): void {
    if (exitCode !== 0 && Object(error).stack !== undefined) this.log(String(Object(error).stack));
    const request = this.activityOf(activeScope()?.request);
    this.kill({ cause: `${how} ${errorText(error)}`, request, exitCode });
  }

  activityOf(request: RequestId | undefined): Activity | undefined {
    return request === undefined ? undefined : this.machine.requests[request];
  }

  log(text: string): void {
    if (!this.isAlive) return;
    for (const line of text.split('\n')) {
      this.machine.log(this.name, line);
      if (!isNoise(line) && this.output.push(line) > OUTPUT_LINES) this.output.shift();
    }
  }
}

/** The owner of code that runs in the test's own process. */
export function simulatedOf({ process }: AsyncScope): SimulatedProcess {
  return process as SimulatedProcess;
}

/** Empty lines, the frames of packages and of Node, and Node's last word after a crash. */
function isNoise(line: string): boolean {
  return /^\s*$|^\s+at .*(?:node_modules|node:|dist.bundle|<anonymous>|\(index)|^Node\.js v\d/.test(
    line,
  );
}
