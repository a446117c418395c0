import type { FaultRecord } from '../../nemesis/faults/fault.ts';

/** A fault record; of a `bridge`, with the nodes that it separates. */
export interface ShownFault extends FaultRecord {
  /** The two groups that cannot reach each other, the smaller first. */
  readonly sides?: readonly [readonly string[], readonly string[]];
}
