import { LogPositions } from '../../logs/log-positions.ts';
import type { ClusterFile } from '../../process/cluster-file.ts';
import type { Opening } from '../servers.ts';
import type { StartedServers } from './started-servers.ts';

/** Judges what a cluster has shown since its last seed, and resolves to whether that failed. */
type Recheck = () => Promise<boolean>;

/**
 * Keeps a local cluster from one seed of a soak to the next. A start takes as long as a short seed,
 * and GC acts only in a cluster that is older than its lifetime.
 */
export class ClusterKeeper {
  /** All that is kept of a cluster that Wavetank has not started. */
  readonly logPositions = new LogPositions();
  /** The seeds that the present cluster has passed. */
  seeds: readonly string[] = [];
  private kept: { readonly servers: StartedServers; readonly shape: string } | undefined =
    undefined;
  private recheck: Recheck | undefined = undefined;
  /** Of the last seed on servers that Wavetank has not started. */
  private lastLook: Recheck | undefined = undefined;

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

  /** A run has begun, and judges what the servers show from now on. */
  take(): void {
    this.recheck = undefined;
  }

  /** The seed has passed, but answers for its cluster until the next one takes it. */
  keep(seed: string, recheck: Recheck): void {
    this.seeds = [...this.seeds, seed];
    this.recheck = recheck;
  }

  /** The seed has passed, but answers for its existing servers until `lookAgain` or `close`. */
  watch(lastLook: Recheck): void {
    this.lastLook = lastLook;
  }

  async lookAgain(): Promise<void> {
    const { lastLook } = this;
    this.lastLook = undefined;
    await lastLook?.();
  }

  /** Resolves to whether the cluster has failed since its last seed. */
  async close(): Promise<boolean> {
    await this.lookAgain();
    const { kept, recheck } = this;
    this.kept = undefined;
    this.recheck = undefined;
    this.seeds = [];
    await kept?.servers.stop();
    return (await recheck?.()) ?? false;
  }
}
