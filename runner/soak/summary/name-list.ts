import { hashText } from '../../../cluster/sim/rng.ts';

const RADIX = 36;

/** Encodes some names of a long list by their positions, which keeps the results log short. */
export class NameList {
  /** Identifies the list, because another release has other names at these positions. */
  private readonly prefix: string;

  constructor(private readonly names: readonly string[]) {
    this.prefix = `${hashText(names.join()).toString(16)}:`;
  }

  /** Ignores the names that are not in the list. */
  encode(some: readonly string[]): string {
    const positions = some.map((name) => this.names.indexOf(name)).filter((at) => at >= 0);
    return this.prefix + positions.map((at) => at.toString(RADIX)).join();
  }

  /** For each name, the number of texts that have it; undefined if none is of this list. */
  count(texts: readonly (string | undefined)[]): Record<string, number> | undefined {
    const own = texts.filter((text): text is string => text?.startsWith(this.prefix) === true);
    if (own.length === 0) return undefined;
    const counts = this.names.map(() => 0);
    for (const text of own) {
      for (const digits of text.slice(this.prefix.length).match(/\w+/g) ?? []) {
        const at = Number.parseInt(digits, RADIX);
        counts[at] = (counts[at] ?? 0) + 1;
      }
    }
    return Object.fromEntries(this.names.map((name, at) => [name, counts[at] ?? 0]));
  }
}
