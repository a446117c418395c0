/**
 * Growable typed columns for long histories. A million postings take tens of megabytes here, and
 * would take hundreds as objects.
 */
class Growing<A extends Column> {
  length = 0;

  /** @param values only the first `length` are in use */
  constructor(public values: A) {}

  push(value: number): void {
    if (this.length === this.values.length) this.values = resized(this.values, this.length * 2);
    this.values[this.length++] = value as never;
  }

  /** Makes room for this many values in all. */
  reserve(capacity: number): void {
    if (capacity > this.values.length) this.values = resized(this.values, capacity);
  }

  /** Appends zeros. */
  extend(count: number): void {
    this.length += count;
    if (this.length > this.values.length) this.values = resized(this.values, this.length * 2);
  }

  /** The value at `index`, which must be in use. */
  at(index: number): number {
    return this.values[index] as number;
  }
}

export class GrowingInt32 extends Growing<Int32Array> {
  constructor() {
    super(new Int32Array(256));
  }
}

/** Integers up to 2^53, and NaN. */
export class GrowingFloat64 extends Growing<Float64Array> {
  constructor() {
    super(new Float64Array(256));
  }
}

export class GrowingUint8 extends Growing<Uint8Array> {
  constructor() {
    super(new Uint8Array(256));
  }
}

type Column = Int32Array | Float64Array | Uint8Array;

/** A longer copy. */
export function resized<A extends Column>(values: A, length: number): A {
  const longer = new (values.constructor as new (length: number) => A)(length);
  longer.set(values);
  return longer;
}

/** The start offset of each key below `count` after sorting: the prefix sums of a counting sort. */
export function startsOf(keys: GrowingInt32, count: number): Int32Array {
  const starts = new Int32Array(count + 1);
  for (let i = 0; i < keys.length; i++) {
    const next = keys.at(i) + 1;
    starts[next] = (starts[next] as number) + 1;
  }
  for (let i = 1; i <= count; i++) starts[i] = (starts[i] as number) + (starts[i - 1] as number);
  return starts;
}
