/** The connections that a process has lost, and has not been seen to replace. */
export class LostConnections {
  /** Whether no statement has reached the database since the latest loss. */
  private isDisconnected = false;
  /** The shapes of each one's statements. If one of them runs again, it was replaced. */
  private shapes: ReadonlySet<string>[] = [];
  /** Shapes that have run again after a loss, as those of a pool do. */
  private readonly replaced = new Set<string>();

  add(shapes: ReadonlySet<string> = new Set()): void {
    this.isDisconnected = true;
    const isPooled = [...shapes].some((shape) => this.replaced.has(shape));
    if (shapes.size > 0 && !isPooled) this.shapes.push(shapes);
  }

  executed(shape: string): void {
    this.isDisconnected = false;
    for (const lost of this.shapes.filter((each) => each.has(shape))) {
      for (const each of lost) this.replaced.add(each);
    }
    this.shapes = this.shapes.filter((lost) => !lost.has(shape));
  }

  /** Whether the process may have no connection for such a statement. */
  affects(shape: string): boolean {
    return this.isDisconnected || this.shapes.some((lost) => lost.has(shape));
  }
}
