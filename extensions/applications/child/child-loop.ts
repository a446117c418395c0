import type { Idle } from '../link/protocol.ts';
import { Loop } from '../node/loop.ts';
import { unscoped } from '../node/scope.ts';

const { setImmediate: nextTurn } = process.getBuiltinModule('node:timers');

export interface ChildLoopOptions {
  /** Whether an open socket or server, or anything but a timer, keeps the process alive. */
  isReferenced(): boolean;
  /** Lets the simulation run, and returns when there is something to do. */
  handOver(idle: Idle): void;
}

/**
 * The event loop of a child process. No virtual timer or socket keeps Node's own loop alive, so
 * that loop runs empty exactly when all real work has ended, whichever package has started it.
 */
export class ChildLoop extends Loop {
  timeUs = 0;
  /** The two steps of Node's exit when nothing is left to wait for. */
  onEmpty = { beforeExit(): void {}, exit(): void {} };
  private isExiting = false;

  constructor(private readonly options: ChildLoopOptions) {
    super();
  }

  nowUs(): number {
    return this.timeUs;
  }

  /** Takes one step. Called each time that Node's loop has run empty. */
  turn(): void {
    // Revives Node's loop, even if the step throws.
    unscoped(() => nextTurn(() => {}));
    const { isExiting: wasExiting, options } = this;
    const callback = this.take();
    this.isExiting = callback === undefined && !options.isReferenced() && !this.timers.hasRef();
    if (callback !== undefined) callback();
    else if (!this.isExiting) options.handOver({ wakeUs: this.timers.peek()?.dueUs });
    else if (wasExiting) this.onEmpty.exit();
    else this.onEmpty.beforeExit();
  }
}
