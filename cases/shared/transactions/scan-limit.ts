import type { NextOperation } from './workload.ts';

/**
 * A scan of the whole table waits for every lock in it, so on a busy cluster most clients end up
 * in one. A few at a time observe as much, and leave the other clients to write.
 */
export class ScanLimit {
  private readonly scanning = new Set<NextOperation>();

  constructor(private readonly most: number) {}

  /** The operations of one client, without the scans that would exceed the limit. */
  limited(next: NextOperation): NextOperation {
    const { scanning, most } = this;
    return () => {
      scanning.delete(next);
      let operation = next();
      while (operation.scansTable && scanning.size >= most) operation = next();
      if (operation.scansTable) scanning.add(next);
      return operation;
    };
  }
}
