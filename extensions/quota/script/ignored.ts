/** Collects the parts of a file that are not sent, so that the result can name them. */
export class Ignored {
  private readonly lines = new Map<string, number[]>();

  /** @param what the part, and the reason if that is not obvious */
  add(line: number, what: string): void {
    const lines = this.lines.get(what) ?? [];
    if (lines.at(-1) !== line) lines.push(line);
    this.lines.set(what, lines);
  }

  /** One text for each kind, in the order of the file: `line 3 and 2 more: LOCK TABLES`. */
  texts(): string[] {
    return [...this.lines]
      .map(([what, lines]) => ({ what, first: lines[0] ?? 0, more: lines.length - 1 }))
      .sort((a, b) => a.first - b.first)
      .map(
        ({ what, first, more }) => `line ${first}${more > 0 ? ` and ${more} more` : ''}: ${what}`,
      );
  }
}
