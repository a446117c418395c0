import { inspect } from 'node:util';
import { builtFile } from '../../../package-root.ts';
import type { NodeCommand } from '../command/command.ts';
import { ChildPipe, PipeClosed } from '../link/child-pipe.ts';
import { forwarding, ProcessLink } from '../link/link.ts';
import { Membrane, type OtherSide } from '../link/membrane.ts';
import {
  type ChildMethods,
  type ChildSettings,
  type Idle,
  type ParentMethods,
  SETTINGS_VARIABLE,
} from '../link/protocol.ts';
import { PATIENCE_MS } from '../link/supervisor-messages.ts';
import type { SocketEvents } from '../node/kernel.ts';
import { unscoped } from '../node/scope.ts';
import { locationOf } from '../node/source-positions.ts';
import { OutputFile } from './output-file.ts';
import type { Child, ProcessCrash, SimulatedProcess } from './process.ts';
import { ProcessKernel } from './process-kernel.ts';

/** With V8's background threads, Node can deadlock when its loop runs empty (nodejs/node#54918). */
const NODE_FLAGS = ['--single-threaded'];

/** The real process of a simulated one. It runs only while the simulator waits for it. */
export class ChildProcess implements Child {
  private readonly output: OutputFile;
  private readonly pipe: ChildPipe;
  private readonly link: ProcessLink<ChildMethods>;
  private readonly membrane: Membrane;
  private importer: ((url: string) => Promise<unknown>) | undefined = undefined;
  private timeUs: number | undefined = undefined;
  private wakeUs: number | undefined = undefined;
  private hasTurn = false;
  private exiting: Omit<ProcessCrash, 'exitCode'> | undefined = undefined;

  /** @param command without arguments, the child only waits for imports */
  constructor(
    private readonly process: SimulatedProcess,
    command: NodeCommand,
  ) {
    this.output = new OutputFile((line) => process.log(line));
    this.pipe = this.launch(command);
    this.membrane = new Membrane(process, this.childMembrane(), false);
    this.membrane.onCall = (args) => this.noteCall(args);
    this.link = new ProcessLink(this.pipe, this.ownMethods());
    process.child = this;
    process.machine.children.add(this);
    process.machine.started++;
    this.exchange(() => this.link.wait());
  }

  /** @param url of an existing file */
  import(url: string): Promise<unknown> {
    this.importer ??= this.membrane.decode(
      this.exchange(() => this.link.call('importer')) ?? this.failCall(),
    ) as (url: string) => Promise<unknown>;
    return this.importer(url);
  }

  isRemote(value: unknown): boolean {
    return this.membrane.isRemote(value);
  }

  codeBytes(): number {
    return this.transfer(() => this.link.call('codeBytes')) ?? 0;
  }

  kill(): void {
    if (!this.process.machine.children.delete(this)) return;
    this.pipe.kill();
    this.output.close();
  }

  private launch({ args, cwd, env, hasTypeScript }: NodeCommand): ChildPipe {
    const { identity, numbers } = this.process;
    const isCommand = args.length > 0;
    const seed = String(numbers.nextInt63());
    const settings: ChildSettings = { identity, seed, isCommand, hasTypeScript };
    const preload = builtFile('app-child.cjs');
    return new ChildPipe({
      args: [...NODE_FLAGS, ...(isCommand ? ['--require'] : []), preload, ...args],
      cwd,
      env: { ...env, [SETTINGS_VARIABLE]: JSON.stringify(settings) },
      output: this.output.descriptor,
    });
  }

  private isRunning(): boolean {
    return this.process.machine.children.has(this);
  }

  private childMembrane(): OtherSide {
    return {
      isRunning: () => this.isRunning(),
      operate: (...args) =>
        this.exchange(() => this.link.call('operate', ...args)) ?? this.failCall(),
      settle: (...args) => this.notify('settle', ...args),
    };
  }

  private ownMethods(): ParentMethods {
    const { process, membrane } = this;
    const events = forwarding<SocketEvents>((event, args) => this.notify('socket', event, args));
    const kernel = new ProcessKernel(process, events);
    return {
      operate: (...args) => membrane.operate(...args),
      settle: (...args) => membrane.settle(...args),
      kernel: (call, args) => unscoped(() => Reflect.apply(kernel[call], kernel, args)),
      exiting: (cause, request) => {
        this.exiting ??= { cause, request: process.activityOf(request) };
      },
    };
  }

  private readonly notify: ProcessLink<ChildMethods>['notify'] = (name, ...args) => {
    this.sendTime();
    this.link.notify(name, ...args);
    this.postTurn();
  };

  /** The time of a process that lingers stands still. */
  private sendTime(): void {
    if (!this.process.isAlive) return;
    const nowUs = this.process.loop.nowUs();
    if (nowUs !== this.timeUs) this.link.notify('setTime', nowUs);
    this.timeUs = nowUs;
  }

  private postTurn(): void {
    if (this.hasTurn && this.process.isAlive) return;
    this.hasTurn = true;
    const { process } = this;
    unscoped(() => (process.isAlive ? process : process.loop).post(() => this.turn()));
  }

  /** Lets the child run until it is idle. */
  private turn(): void {
    this.hasTurn = false;
    const idle = this.transfer(() => this.link.handOver() as Idle);
    const wakeUs = idle?.wakeUs;
    if (wakeUs === this.wakeUs) return;
    this.wakeUs = wakeUs;
    if (wakeUs === undefined) return;
    const isLive = (): boolean => this.wakeUs === wakeUs;
    const timer = { isLive, hasRef: isLive, fire: () => this.turn() };
    this.process.addTimer(wakeUs - this.process.loop.nowUs(), timer);
  }

  /** A call may leave promises and timers in the child, so a turn follows it. */
  private exchange<T>(work: () => T): T | undefined {
    this.postTurn();
    return this.transfer(work);
  }

  /** Undefined if the child has ended. */
  private transfer<T>(work: () => T): T | undefined {
    if (!this.isRunning()) return undefined;
    try {
      this.sendTime();
      const result = work();
      if (this.isRunning()) this.output.read();
      return result;
    } catch (error) {
      if (!(error instanceof PipeClosed)) throw error;
      if (this.isRunning()) this.ended(error);
      return undefined;
    }
  }

  private ended({ ending }: PipeClosed): void {
    const { process, exiting } = this;
    this.output.readAll();
    this.kill();
    if (ending.isStuck !== true) {
      process.kill({ cause: ending.ending, request: undefined, ...exiting, exitCode: ending.code });
      return;
    }
    const cause = `stayed busy for ${PATIENCE_MS / 1000} s of wall time, in an endless loop or with an open MessagePort`;
    process.machine.observer.unrepeatable(`${process.name} ${cause}`);
    process.kill();
  }

  private failCall(): never {
    const { name, ending } = this.process;
    throw new Error(`${name} ${ending?.cause ?? 'has ended'}`);
  }

  private noteCall(args: readonly unknown[]): void {
    const at = new Error();
    const text = inspect(args, { customInspect: false, breakLength: Infinity, compact: true });
    this.process.machine.noteCall(
      this.process.name,
      () => `a call of the application${locationOf(at)}`,
      text,
    );
  }
}
