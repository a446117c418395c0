import { Rng } from '../../cluster/sim/rng.ts';

/** No workload or nemesis was tuned on this seed. */
export const BENCH_SEED = '770004';

/** The items in a random order, which is the same for the same label. */
export function shuffled<Item>(items: readonly Item[], label: string): Item[] {
  const random = new Rng(BENCH_SEED, label);
  const left = [...items];
  return items.flatMap(() => left.splice(random.nextInt(left.length), 1));
}
