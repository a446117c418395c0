import { NameCounts } from '../../../checker/counters.ts';
import { hashText } from '../../../cluster/sim/rng.ts';

const RADIX = 36;

/** Encodes some names of a long list by their positions, which keeps the results log short. */
export class NameList {
  /** Identifies the list, because another release has other names at these positions. */
  private readonly prefix: string;

  constructor(readonly names: readonly string[]) {
    this.prefix = `${hashText(names.join()).toString(16)}:`;
  }

  /** Ignores the names that are not in the list. */
  encode(some: readonly string[]): string {
    const positions = some.map((name) => this.names.indexOf(name)).filter((at) => at >= 0);
    return this.prefix + positions.map((at) => at.toString(RADIX)).join();
  }

  /** The names in a text; undefined if it is not of this list. */
  decode(text: string | undefined): string[] | undefined {
    if (text?.startsWith(this.prefix) !== true) return undefined;
    const positions = text.slice(this.prefix.length).match(/\w+/g) ?? [];
    return positions.flatMap((digits) => this.names[Number.parseInt(digits, RADIX)] ?? []);
  }
}

/** Counts the names in the texts of a list. */
export class NameListTotals {
  private counts: NameCounts | undefined;

  constructor(private readonly list: NameList) {}

  add(text: string | undefined): void {
    const names = this.list.decode(text);
    if (names === undefined) return;
    this.counts ??= new NameCounts();
    for (const name of names) this.counts.add(name);
  }

  /** For each name, the number of texts that have it; undefined if none was of this list. */
  toRecord(): Record<string, number> | undefined {
    const { counts, list } = this;
    return counts && Object.fromEntries(list.names.map((name) => [name, counts.of(name)]));
  }
}
