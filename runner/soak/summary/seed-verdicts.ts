import { formatSeedSet } from '../../../reports/store-index/seed-set.ts';
import { isSeed } from '../../store/run-folder.ts';
import type { SeedResult } from '../folder/seed-result.ts';

/** Which seeds of a soak have passed and which have not, so that a later soak can clear a failure. */
export class SeedVerdicts {
  private readonly passed = new Seeds();
  private readonly failed = new Seeds();

  add({ seed, outcome, endedEarly, isCutShort, newerGenerator }: SeedResult): void {
    // The log may have been edited.
    if (!isSeed(seed)) return;
    if (outcome !== 'valid') this.failed.add(seed);
    // A newer generator gives the seed other settings than the plan says.
    else if (!endedEarly && !isCutShort && !newerGenerator) this.passed.add(seed);
  }

  fields(): { readonly passed: string; readonly failed: string } {
    return { passed: this.passed.format(), failed: this.failed.format() };
  }
}

/** Eight bytes for each seed, of which there may be a million. */
class Seeds {
  private numbers = new BigUint64Array(64);
  private length = 0;

  add(seed: string): void {
    if (this.length === this.numbers.length) {
      const full = this.numbers;
      this.numbers = new BigUint64Array(2 * full.length);
      this.numbers.set(full);
    }
    this.numbers[this.length++] = BigInt(seed);
  }

  format(): string {
    return formatSeedSet(this.numbers.subarray(0, this.length).sort());
  }
}
