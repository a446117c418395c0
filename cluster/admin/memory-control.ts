import { AllocationProbe, type ForcedEvent, type TidbShared } from '../tidb/index.ts';

const MIN_VICTIM_SIZE = 'tidb_server_memory_limit_sess_min_size';

/**
 * Puts the TiDB nodes under memory pressure that SQL cannot cause. A node that restarts is back at
 * its configuration.
 */
export class MemoryControl {
  /** @param unqueuedUs the clock by which a probed statement is idle */
  constructor(
    private readonly shared: TidbShared,
    private readonly unqueuedUs: () => number,
  ) {}

  /** Probes the next statement of a connection. If that is gone, the probe sees nothing. */
  probe(connection: number, forced: ForcedEvent | undefined): AllocationProbe {
    const probe = new AllocationProbe(forced, this.unqueuedUs);
    for (const { sessions } of this.nodes) {
      const session = sessions.get(connection);
      if (session === undefined) continue;
      const { quota: quotaBytes, oomAction } = session.memory.settings;
      const throttles = session.variables.text('tidb_enable_rate_limit_action') === 'ON';
      probe.settings = { quotaBytes, cancels: oomAction === 'cancel', throttles };
      session.memory.nextProbe = probe;
    }
    return probe;
  }

  /** Sets a global variable, and returns the function that restores it. */
  setGlobal(name: string, value: string): () => void {
    const { globals } = this.shared;
    const before = globals.get(name);
    globals.put(name, value);
    return () => void globals.put(name, before);
  }

  /** Sets `tmp-storage-quota`; undefined: as configured. */
  limitTmpStorage(bytes: number | undefined): void {
    for (const { memory, parts } of this.nodes)
      memory.storage.tracker.limit = bytes ?? parts.configuration.tmpStorageQuota;
  }

  /**
   * Fills each heap with untracked memory, until so many bytes are left below
   * `tidb_server_memory_limit`. Returns the function that undoes it.
   */
  fillHeaps(freeBytes: number, minVictimBytes: number): () => void {
    const { nodes } = this;
    const restore = this.setGlobal(MIN_VICTIM_SIZE, String(minVictimBytes));
    for (const { memory, parts } of nodes) {
      const filled = memory.host.settings.limitBytes - freeBytes;
      memory.setUntracked(Math.max(parts.costs.idleHeapBytes, filled));
    }
    return () => {
      for (const { memory, parts } of nodes) memory.setUntracked(parts.costs.idleHeapBytes);
      restore();
    };
  }

  private get nodes() {
    return [...this.shared.instances.values()].filter(({ parts }) => parts.process.alive);
  }
}
