/** Maximum entries remembered per region; a peer that lags further is not compared. */
const MAX_CAPACITY = 4096;
/** Initial capacity. Most regions never see more entries, and there may be thousands of regions. */
const INITIAL_CAPACITY = 64;

/** Remembers the latest entries of one log, by index. */
export class LogWindow {
  private capacity = INITIAL_CAPACITY;
  private indices = new Float64Array(INITIAL_CAPACITY);
  private terms = new Float64Array(INITIAL_CAPACITY);
  /** When a leader first applied an entry, in the slots of `ledIndices`. */
  private ledIndices = new Float64Array(INITIAL_CAPACITY);
  private ledUs = new Float64Array(INITIAL_CAPACITY);

  /** The term with which the entry at an index was first applied; undefined if it was evicted. */
  termAt(index: number): number | undefined {
    const slot = index & (this.capacity - 1);
    return this.indices[slot] === index ? this.terms[slot] : undefined;
  }

  /** An entry was applied. */
  applied(index: number, term: number): void {
    while (this.collides(this.indices, index)) this.grow();
    const slot = index & (this.capacity - 1);
    if ((this.indices[slot] as number) >= index) return;
    this.indices[slot] = index;
    this.terms[slot] = term;
  }

  /** When a leader first applied an entry, µs; undefined if none has, or it was evicted. */
  ledAt(index: number): number | undefined {
    const slot = index & (this.capacity - 1);
    return this.ledIndices[slot] === index ? this.ledUs[slot] : undefined;
  }

  /**
   * Records that a leader applied an entry. Returns false if one is known to have done so before.
   */
  led(index: number, nowUs: number): boolean {
    while (this.collides(this.ledIndices, index)) this.grow();
    const slot = index & (this.capacity - 1);
    if ((this.ledIndices[slot] as number) >= index) return false;
    this.ledIndices[slot] = index;
    this.ledUs[slot] = nowUs;
    return true;
  }

  /** Whether another entry occupies the slot of an index while the window can still grow. */
  private collides(indices: Float64Array, index: number): boolean {
    const other = indices[index & (this.capacity - 1)] as number;
    return other !== 0 && other !== index && this.capacity < MAX_CAPACITY;
  }

  private grow(): void {
    const { indices, terms, ledIndices, ledUs } = this;
    this.capacity *= 2;
    this.indices = new Float64Array(this.capacity);
    this.terms = new Float64Array(this.capacity);
    this.ledIndices = new Float64Array(this.capacity);
    this.ledUs = new Float64Array(this.capacity);
    for (let old = 0; old < indices.length; old++) {
      const index = indices[old] as number;
      if (index > 0) this.applied(index, terms[old] as number);
      const ledIndex = ledIndices[old] as number;
      if (ledIndex > 0) this.led(ledIndex, ledUs[old] as number);
    }
  }
}
