import type { SimulatedCluster } from '../../cluster/surface.ts';
import type { RealWork } from './real-work.ts';
import { TimerQueue } from './timer-queue.ts';

/** Taken at once, because a test may install fake timers later. */
const { setImmediate: nextTurn, setTimeout: later } = process.getBuiltinModule('node:timers');

/**
 * Runs the callbacks of all simulated processes between two events of the simulation. As in Node,
 * each callback gets a turn of its own, followed by its ticks and promises. No virtual time passes.
 */
export class EventLoop {
  readonly timers = new TimerQueue();
  private readonly ready: (() => void)[] = [];
  private isDraining = false;
  /** Whether an immediate of the application was created since the last turn. */
  private isStirred = false;
  /** When the simulation will next stop for a timer. */
  private wakeUs = Number.POSITIVE_INFINITY;

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly realWork: RealWork,
  ) {}

  post(callback: () => void): void {
    this.ready.push(callback);
    if (!this.isDraining) this.cluster.world.scheduler.userWork = true;
  }

  stir(): void {
    this.isStirred = true;
  }

  /** Resolves when no process can continue without an event of the simulation. */
  drain(): Promise<void> {
    this.isDraining = true;
    return new Promise((resolve) => {
      const turn = (): void => {
        if (this.realWork.isPending()) later(turn, 1);
        else if (this.isStirred || this.ready.length > 0 || this.postDueTimer()) {
          const callback = this.isStirred ? undefined : this.ready.shift();
          this.isStirred = false;
          nextTurn(turn);
          callback?.();
        } else {
          this.isDraining = false;
          resolve();
        }
      };
      nextTurn(turn);
    });
  }

  /** Posts the next timer if it is due; otherwise makes the simulation stop when it will be. */
  private postDueTimer(): boolean {
    const next = this.timers.peek();
    if (next === undefined) return false;
    const { dueUs, owner, timer } = next;
    if (dueUs <= this.cluster.nowUs()) {
      this.timers.removeNext();
      owner.post(() => timer.isLive() && timer.fire(), timer.discard);
      return true;
    }
    if (dueUs < this.wakeUs) {
      this.wakeUs = dueUs;
      this.cluster.at(dueUs, () => this.wake(dueUs));
    }
    return false;
  }

  private wake(atUs: number): void {
    if (atUs !== this.wakeUs) return;
    this.wakeUs = Number.POSITIVE_INFINITY;
    this.cluster.world.scheduler.userWork = true;
  }
}
