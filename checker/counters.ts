/** Named counts, which may be grouped. Those of several runs add up, name by name. */
export interface Counters {
  readonly [name: string]: number | Counters | undefined;
}

interface Sums {
  [name: string]: number | Sums;
}

/** The sum has every name that any of its parts has. */
export function addCounters<Counted extends Counters>(parts: Iterable<Counted>): Partial<Counted> {
  const sums: Sums = {};
  for (const part of parts) addTo(sums, part);
  return sums as Partial<Counted>;
}

/** A sum of counters that grows one part at a time. */
export class CounterSum<Counted extends Counters = Readonly<Record<string, number>>> {
  /** The number of parts. */
  parts = 0;
  private readonly sums: Sums = {};

  add(part: Counted): void {
    this.parts++;
    addTo(this.sums, part);
  }

  get total(): Counted {
    return structuredClone(this.sums) as Counted;
  }
}

/** How often each name has been added. */
export class NameCounts {
  private readonly counts = new Map<string, number>();

  add(name: string, times = 1): void {
    this.counts.set(name, this.of(name) + times);
  }

  of(name: string): number {
    return this.counts.get(name) ?? 0;
  }

  names(): string[] {
    return [...this.counts.keys()];
  }

  toRecord(): Record<string, number> {
    return Object.fromEntries(this.counts);
  }
}

function addTo(sums: Sums, counters: Counters): void {
  for (const [name, value] of Object.entries(counters)) {
    if (value === undefined) continue;
    const known = Object.hasOwn(sums, name) ? sums[name] : undefined;
    if (typeof value === 'number') sums[name] = (typeof known === 'number' ? known : 0) + value;
    else {
      const group = typeof known === 'object' ? known : {};
      sums[name] = group;
      addTo(group, value);
    }
  }
}

/** How often each name occurs. */
export function countNames(names: Iterable<string>): Readonly<Record<string, number>> {
  const counts = new NameCounts();
  for (const name of names) counts.add(name);
  return counts.toRecord();
}

/** The sum of a group of counts. */
export function totalOf(counts: Readonly<Record<string, number>> = {}): number {
  return Object.values(counts).reduce((sum, one) => sum + one, 0);
}
