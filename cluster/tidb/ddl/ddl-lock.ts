import { type Process, sleep, type Wait } from '../../sim/index.ts';

/** Interval for polling whether the previous schema change has ended, virtual µs. */
const POLL_US = 10_000;

/**
 * Serializes schema changes across all nodes, as TiDB's DDL owner does. The lock is released if its
 * holder's node dies.
 */
export class DdlLock {
  private holder: Process | undefined = undefined;

  /** Runs a schema change once the lock is free. */
  *run(process: Process, change: () => Wait<void>): Wait<void> {
    while (this.holder?.alive === true) yield* sleep(process, POLL_US);
    this.holder = process;
    try {
      yield* change();
    } finally {
      this.holder = undefined;
    }
  }
}
