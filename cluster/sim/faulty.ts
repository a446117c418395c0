/**
 * Hardware that faults can be injected into: a directed link, a node's clock, its disk.
 *
 * Faults are imposed and lifted by label. Several may be active at once, and lifting one does not
 * affect the others. After the last one is lifted, the hardware behaves as if it had never had a
 * fault, down to its next random number.
 */
export interface Faulty<F> {
  /** Activates a fault. Throws if one with that label is already active, which is a harness bug. */
  impose(label: string, fault: F): void;
  /** Deactivates a fault. Throws if none with that label is active. */
  lift(label: string): void;
  /** The active faults, in the order in which they were imposed. */
  readonly activeFaults: readonly ActiveFault<F>[];
}

/** A fault that has been imposed and not lifted yet. */
export interface ActiveFault<F> {
  /**
   * Unique among the faults of one link, clock or disk; also the key of the fault's random stream.
   */
  readonly label: string;
  readonly fault: F;
  /** How often it has had an effect: packets lost or held, reads of a skewed clock, slow syncs. */
  readonly hits: number;
}

/** Returns a new list with the fault added. */
export function withFault<T extends { readonly label: string }>(
  activeFaults: readonly T[],
  fault: T,
): readonly T[] {
  if (activeFaults.some(({ label }) => label === fault.label)) {
    throw new Error(`fault "${fault.label}" is already active`);
  }
  return [...activeFaults, fault];
}

/** Returns a new list without the fault that has this label. */
export function withoutFault<T extends { readonly label: string }>(
  activeFaults: readonly T[],
  label: string,
): readonly T[] {
  const rest = activeFaults.filter((fault) => fault.label !== label);
  if (rest.length === activeFaults.length) throw new Error(`fault "${label}" is not active`);
  return rest;
}
