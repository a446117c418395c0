/**
 * Infers how far the history of a Wavetank run is complete, for a file without its run's folder.
 * Such a history opens with `setup`, and has `progress` operations only once its workload is over.
 */
export class RunExtent {
  isOfRun = false;
  private hasProgress = false;
  private statedUs = Number.NEGATIVE_INFINITY;
  /** Whether an operation was in flight at the latest one that states `completeUntilUs`. */
  private wasBusy = false;

  /** An operation that is not part of the workload. */
  noteStep(f: string): void {
    this.isOfRun ||= f === 'setup';
    this.hasProgress ||= f === 'progress';
  }

  /** @param completeUntilUs NaN if the operation has none */
  noteCompletion(atUs: number, completeUntilUs: number): void {
    if (Number.isNaN(completeUntilUs)) return;
    this.statedUs = completeUntilUs;
    this.wasBusy = completeUntilUs < atUs;
  }

  /** See `HistoryCut`. Infinite for the formats of other programs. */
  get completeUntilUs(): number {
    const isWhole = !this.isOfRun || (this.hasProgress && !this.wasBusy);
    return isWhole ? Number.POSITIVE_INFINITY : this.statedUs;
  }
}
