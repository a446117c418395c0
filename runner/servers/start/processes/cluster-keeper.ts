import type { Opening } from '../../servers.ts';
import type { ClusterFile } from './cluster-file.ts';
import type { StartedServers } from './started-servers.ts';

/**
 * Keeps a local cluster from one seed of a soak to the next. A start takes as long as a short seed,
 * and GC acts only in a cluster that is older than its lifetime.
 */
export class ClusterKeeper {
  /** The seeds that the present cluster has passed. */
  seeds: readonly string[] = [];
  private kept: { readonly servers: StartedServers; readonly shape: string } | undefined =
    undefined;

  /** The kept cluster if it differs from that of the file only in its SQL set-up, or a new one. */
  async open(
    file: ClusterFile,
    opening: Opening,
    start: typeof StartedServers.start,
  ): Promise<StartedServers> {
    const shape = JSON.stringify({ ...file, 'set-up': [] });
    if (this.kept?.shape === shape && (await this.kept.servers.reopen(file)))
      return this.kept.servers;
    await this.close();
    // Later seeds may have any fault.
    this.kept = { servers: await start(file, { ...opening, plan: undefined }), shape };
    return this.kept.servers;
  }

  /** A cluster on which anything went wrong is not used again. */
  async release(seed: string, hasPassed: boolean): Promise<void> {
    if (hasPassed) this.seeds = [...this.seeds, seed];
    else await this.close();
  }

  async close(): Promise<void> {
    const { kept } = this;
    this.kept = undefined;
    this.seeds = [];
    await kept?.servers.stop();
  }
}
