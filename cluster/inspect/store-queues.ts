import type { SimWorld } from '../sim/index.ts';

/** The CPU queues of the stores, by which a check tells overload from a stall. */
export class StoreQueues {
  /** The time with a queue of the stores that have left the cluster. */
  private retiredUs = 0;

  constructor(
    private readonly world: SimWorld,
    private readonly storeIds: () => Iterable<number>,
  ) {}

  /** The sum of each store's time with a queue. Queues that overlap all count. */
  get totalUs(): number {
    let us = this.retiredUs;
    for (const store of this.storeIds()) us += this.world.cpuOf(store).queuedUs;
    return us;
  }

  storeLeft(store: number): void {
    this.retiredUs += this.world.cpuOf(store).queuedUs;
  }
}
