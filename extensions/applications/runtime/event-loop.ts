import type { SimulatedCluster } from '../../../cluster/surface.ts';
import { Loop } from '../node/loop.ts';
import { RealWork } from './real-work.ts';

/** Taken at once, because a test may install fake timers later. */
const { setImmediate: nextTurn, setTimeout: later } = process.getBuiltinModule('node:timers');

/**
 * Runs the callbacks of all simulated processes between two events of the simulation, so no virtual
 * time passes. The turn of a child process is one such callback.
 */
export class EventLoop extends Loop {
  readonly realWork = new RealWork();
  private isDraining = false;
  /** Whether an immediate of the definition was created since the last turn. */
  private isStirred = false;
  private pause: Promise<unknown> | undefined = undefined;
  /** When the simulation will next stop for a timer. */
  private wakeUs = Number.POSITIVE_INFINITY;

  constructor(private readonly cluster: SimulatedCluster) {
    super();
  }

  nowUs(): number {
    return this.cluster.nowUs();
  }

  override post(callback: () => void): void {
    super.post(callback);
    if (!this.isDraining) this.cluster.world.scheduler.userWork = true;
  }

  stir(): void {
    this.isStirred = true;
  }

  /** Holds virtual time until some work outside this simulation has ended. */
  pauseFor<T>(work: Promise<T>): Promise<T> {
    this.pause = Promise.allSettled([work]);
    return work;
  }

  /** Resolves when no process can continue without an event of the simulation. */
  drain(): Promise<void> {
    this.isDraining = true;
    return new Promise((resolve) => {
      const turn = (): void => {
        const { pause } = this;
        this.pause = undefined;
        if (pause !== undefined) void pause.then(() => nextTurn(turn));
        else if (this.realWork.isPending()) later(turn, 1);
        else {
          const callback = this.isStirred ? () => {} : this.take();
          this.isStirred = false;
          if (callback === undefined) this.finishDrain(resolve);
          else nextTurn(turn);
          callback?.();
        }
      };
      nextTurn(turn);
    });
  }

  stop(): void {
    this.isStopped = true;
    this.timers.discardAll();
    this.realWork.stop();
  }

  private finishDrain(resolve: () => void): void {
    this.stopAtNextTimer();
    this.isDraining = false;
    resolve();
  }

  private stopAtNextTimer(): void {
    const { dueUs = Number.POSITIVE_INFINITY } = this.timers.peek() ?? {};
    if (dueUs >= this.wakeUs) return;
    this.wakeUs = dueUs;
    this.cluster.at(dueUs, () => {
      if (dueUs !== this.wakeUs) return;
      this.wakeUs = Number.POSITIVE_INFINITY;
      this.cluster.world.scheduler.userWork = true;
    });
  }
}
