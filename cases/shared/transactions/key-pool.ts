import type { CaseRandom } from '../case-definition.ts';

/** Which keys are in use, and for how long. */
export interface KeyOptions {
  /** Keys in use at the same time. */
  readonly keyCount: number;
  /** A key is retired after this many writes. */
  readonly maxWritesPerKey: number;
}

/**
 * The keys of a run, shared by its clients as in Elle. Only a few are active, so that transactions
 * conflict, and each is retired early, so that histories stay cheap to check. The values written to
 * a key are unique.
 */
export class KeyPool {
  private readonly keys: number[] = [];
  private readonly written = new Map<number, number>();
  private readonly unread: number[] = [];
  private next = 0;

  constructor(private readonly options: KeyOptions) {
    while (this.next < options.keyCount) this.keys.push(this.next++);
  }

  randomKey(random: CaseRandom): number {
    return this.keys[random.nextInt(this.keys.length)] as number;
  }

  valueFor(key: number): number {
    const value = (this.written.get(key) ?? 0) + 1;
    this.written.set(key, value);
    const index = this.keys.indexOf(key);
    if (value >= this.options.maxWritesPerKey && index >= 0) {
      this.keys[index] = this.next++;
      this.written.delete(key);
      this.unread.push(key);
    }
    return value;
  }

  /** Takes a retired key for a last read, because writes that are never read prove nothing. */
  takeUnread(): number | undefined {
    return this.unread.shift();
  }

  get current(): readonly number[] {
    return this.keys;
  }
}
