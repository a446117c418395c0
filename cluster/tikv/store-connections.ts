import { KEEPALIVE_US, type Process } from '../sim/index.ts';
import { TICK_US } from './raft-config.ts';

/**
 * The stores to which the Raft client has lost its connection. The followers of their hibernating
 * leaders wake, or a region without requests would stay without a leader, and the first region
 * without its deadlock detector. Source: TiKV `raft_client.rs`, `SignificantMsg::StoreUnreachable`.
 *
 * Unlike in TiKV, a kill too is noticed only after the keep-alive timeout. The follower has then
 * missed its leader for an election timeout already, so it campaigns at about the same time.
 */
export class StoreConnections {
  /** By node. */
  private readonly unreachableUs: number[] = [];

  constructor(private readonly process: Process) {}

  tick(): void {
    const { world, node: self } = this.process;
    for (const { node } of world.processes()) {
      const isConnected = world.network.connects(self, node);
      this.unreachableUs[node] = isConnected ? 0 : (this.unreachableUs[node] ?? 0) + TICK_US;
    }
  }

  isLost(store: number | undefined): boolean {
    return store !== undefined && (this.unreachableUs[store] ?? 0) > KEEPALIVE_US;
  }
}
