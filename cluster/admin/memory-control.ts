import { MAX_WORK_US } from '../shared/session.ts';
import { AllocationProbe, type ForcedEvent, type TidbShared } from '../tidb/index.ts';

const MIN_VICTIM_SIZE = 'tidb_server_memory_limit_sess_min_size';

/**
 * Puts the TiDB nodes under memory pressure that SQL cannot cause. A node that restarts is back at
 * its configuration.
 */
export class MemoryControl {
  /** Callers of `fillHeaps` that have not undone it yet. */
  private fillings = 0;
  private restoreMinVictim: (() => void) | undefined = undefined;

  /** @param unqueuedUs the clock by which a probed statement is idle */
  constructor(
    private readonly shared: TidbShared,
    private readonly unqueuedUs: () => number,
  ) {}

  /** Probes the next statement of a connection. If that is gone, the probe sees nothing. */
  probe(connection: number, forced: ForcedEvent | undefined): AllocationProbe {
    const session = this.sessionOf(connection);
    if (session === undefined) return new AllocationProbe(forced, this.unqueuedUs);
    // A join can compare rows for minutes without an allocation, and is not idle meanwhile.
    const earlierUs = session.cpuUs;
    const workUs = (): number => Math.min(session.cpuUs - earlierUs, MAX_WORK_US);
    const probe = new AllocationProbe(forced, () => this.unqueuedUs() - workUs());
    const { quota: quotaBytes, oomAction } = session.memory.settings;
    const throttles = session.variables.text('tidb_enable_rate_limit_action') === 'ON';
    probe.settings = { quotaBytes, cancels: oomAction === 'cancel', throttles };
    session.memory.nextProbe = probe;
    return probe;
  }

  /** The CPU time that the operators of a connection have used; 0 if it is gone. */
  cpuUsOf(connection: number): number {
    return this.sessionOf(connection)?.cpuUs ?? 0;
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
   * `tidb_server_memory_limit`. Returns the function that undoes it, once all callers have called it.
   */
  fillHeaps(freeBytes: number, minVictimBytes: number): () => void {
    const { nodes } = this;
    const restore = this.setGlobal(MIN_VICTIM_SIZE, String(minVictimBytes));
    if (this.fillings++ === 0) this.restoreMinVictim = restore;
    for (const { memory, parts } of nodes) {
      const filled = memory.host.settings.limitBytes - freeBytes;
      memory.setUntracked(Math.max(parts.costs.idleHeapBytes, filled));
    }
    return () => {
      if (--this.fillings > 0) return;
      for (const { memory, parts } of this.nodes) memory.setUntracked(parts.costs.idleHeapBytes);
      this.restoreMinVictim?.();
    };
  }

  private sessionOf(connection: number) {
    return this.nodes.map(({ sessions }) => sessions.get(connection)).find(Boolean);
  }

  private get nodes() {
    return [...this.shared.instances.values()].filter(({ parts }) => parts.process.alive);
  }
}
