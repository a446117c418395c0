import type { CaseRandom } from './case-definition.ts';
import { smallQuota } from './transactions/small-quotas.ts';

/** Random choices from one stream. */
export class Choices {
  constructor(private readonly random: CaseRandom) {}

  /** An integer from `least` to `most`, both included. */
  between(least: number, most: number): number {
    return least + this.random.nextInt(most - least + 1);
  }

  oneIn(n: number): boolean {
    return this.random.nextInt(n) === 0;
  }

  /** A memory quota in bytes that a write of a few rows may exceed. */
  quota(): number {
    return smallQuota(this.random);
  }

  pick<const T>(from: readonly T[]): T {
    return from[this.random.nextInt(from.length)] as T;
  }

  /** Calls one of the functions, chosen in proportion to its weight. */
  weighted<T>(options: readonly (readonly [weight: number, make: () => T])[]): T {
    let left = this.random.nextInt(options.reduce((sum, [weight]) => sum + weight, 0));
    for (const [weight, make] of options) {
      left -= weight;
      if (left < 0) return make();
    }
    throw new RangeError('all weights are 0');
  }

  list<T>(least: number, most: number, make: (at: number) => T): T[] {
    return Array.from({ length: this.between(least, most) }, (_, at) => make(at));
  }

  /** From `least` to `most` different elements, in random order. */
  some<T>(from: readonly T[], least: number, most: number): T[] {
    const left = [...from];
    const taken = this.list(least, most, () => left.splice(this.random.nextInt(left.length), 1));
    return taken.flat();
  }
}
