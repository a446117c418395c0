/** A line that more executions run is common: it tells nothing about a statement. */
const SHARES = { common: 0.4, rare: 0.03 };

/** Counts how often each line of the change under test has run. */
export class LineCounts {
  private total = 0;
  private readonly counts = new Map<string, number>();

  /** @param lines those of one execution or statement; undefined if they are not known */
  add(lines: readonly string[] | undefined): void {
    if (lines === undefined) return;
    this.total++;
    for (const line of lines) this.counts.set(line, this.countOf(line) + 1);
  }

  get lines(): string[] {
    return [...this.counts.keys()];
  }

  countOf(line: string): number {
    return this.counts.get(line) ?? 0;
  }

  rarest(lines: readonly string[] = []): string | undefined {
    return lines.toSorted((a, b) => this.countOf(a) - this.countOf(b))[0];
  }

  /** 0 if the lines are all common, 2 if one of them is rare, and otherwise 1. */
  rarityOf(lines: readonly string[] | undefined): 0 | 1 | 2 {
    const line = this.rarest(lines);
    const share = line === undefined ? 1 : this.countOf(line) / Math.max(1, this.total);
    if (share > SHARES.common) return 0;
    return share > SHARES.rare ? 1 : 2;
  }
}

/** The changed lines that any of the executions ran; undefined if none of them knows its own. */
export function linesOfAny(
  records: readonly { readonly changedLines?: readonly string[] }[],
): string[] | undefined {
  const known = records.filter(({ changedLines }) => changedLines !== undefined);
  if (known.length === 0) return undefined;
  return [...new Set(known.flatMap(({ changedLines = [] }) => changedLines))];
}
