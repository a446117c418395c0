import type { Operator } from './operator.ts';

/** Changes to one store by the operators under way, once they have finished. */
export interface StoreInfluence {
  leaderCount: number;
  regionBytes: number;
  /** Cost that is taken from the store's limits; see `store-limit.ts`. */
  addCost: number;
  removeCost: number;
}

/**
 * Changes to the stores by a set of operators, once they have finished. Balancers look at
 * the cluster as it will be, or else they would move the same surplus again and again while the
 * first move is on its way. Source: PD `operator.OpInfluence`.
 */
export class Influence extends Map<number, StoreInfluence> {
  on(store: number): StoreInfluence {
    if (!this.has(store))
      this.set(store, { leaderCount: 0, regionBytes: 0, addCost: 0, removeCost: 0 });
    return this.get(store) as StoreInfluence;
  }

  static of(operators: Iterable<Operator>): Influence {
    const influence = new Influence();
    for (const operator of operators) operator.influence(influence);
    return influence;
  }
}
