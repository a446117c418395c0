/** The invocation times of the operations that have not been recorded yet. */
export class OperationsInFlight {
  /** In order of time, because a `Map` keeps the order of insertion. */
  private readonly counts = new Map<number, number>();

  change(invokedAtUs: number, change: 1 | -1): void {
    const count = (this.counts.get(invokedAtUs) ?? 0) + change;
    if (count > 0) this.counts.set(invokedAtUs, count);
    else this.counts.delete(invokedAtUs);
  }

  get oldestUs(): number | undefined {
    return this.counts.keys().next().value;
  }
}
