/**
 * Where the rows of a shared array come from.
 *
 * - `import`: a bulk import laid them out.
 * - `flat-copy`: a store keeps them as a flat copy of a range.
 * - `aggregation`: a store keeps them as the result of aggregating a flat copy.
 */
export type SharedOrigin = 'import' | 'flat-copy' | 'aggregation';

/** Names one kind of derived value, and creates the container for it. */
export interface Derived<T> {
  create(): T;
}

/**
 * Marks the array behind a column as one that stores return to many statements. Its rows never
 * change, though rows may be appended. A response carries it in `Column.shared`, and every view of
 * the column inherits it. The receiver may cache here what it derives from the rows; the cache is
 * collected with the array. `tikv/reading/bulk-scan.ts` explains the whole fast path.
 */
export class SharedArray {
  private readonly derived = new Map<Derived<unknown>, unknown>();

  constructor(
    public origin: SharedOrigin,
    readonly buffer: ArrayBufferLike,
    /** Rows at the time when the array was first shared. */
    readonly rows: number,
  ) {}

  /** The cached value of this kind, created on first use. */
  get<T>(kind: Derived<T>): T {
    if (!this.derived.has(kind)) this.derived.set(kind, kind.create());
    return this.derived.get(kind) as T;
  }
}
