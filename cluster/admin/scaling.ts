import type { Coordinator } from '../pd/index.ts';
import type { NodeKind } from '../shared/node-kind.ts';
import type { NodeInfo, Refusal, Scaling } from '../surface.ts';

/** The operations of a cluster that change its size. */
export interface Roster {
  nodes(): readonly NodeInfo[];
  /** Starts a new node, and returns its id, which is never reused. */
  join(kind: NodeKind, name: string): number;
  /** Removes a node permanently. */
  leave(id: number): void;
  /** The coordinator of PD's leader. */
  coordinator(): Coordinator | undefined;
}

/**
 * Scales a cluster out and in. A TiDB node is stateless, so it simply starts or stops. A new store
 * registers with PD, which balances peers onto it. Before a store leaves, PD must move its peers
 * away, and it is stopped only when it is a tombstone. Only the PD leader that received the request
 * knows that a store is offline, so call `removeNode` repeatedly until the node is gone.
 *
 * Not simulated: scaling PD. The etcd group and every node's list of PD members are fixed.
 */
export class ClusterScaling implements Scaling {
  constructor(private readonly roster: Roster) {}

  addNode(kind: NodeKind): number | Refusal {
    if (kind === 'pd') return 'the members of PD are fixed';
    const nodes = this.roster.nodes();
    const taken = nodes.map(({ name }) => name);
    let index = nodes.filter((node) => node.kind === kind).length;
    while (taken.includes(`${kind}-${index}`)) index++;
    return this.roster.join(kind, `${kind}-${index}`);
  }

  removeNode(id: number): Refusal | undefined {
    const node = this.roster.nodes().find((candidate) => candidate.id === id);
    if (node === undefined) return `there is no node ${id}`;
    if (node.kind === 'pd') return 'the members of PD are fixed';
    if (node.kind === 'tikv') return this.removeStore(id);
    this.roster.leave(id);
    return undefined;
  }

  private removeStore(id: number): Refusal | undefined {
    const coordinator = this.roster.coordinator();
    if (coordinator === undefined) return 'PD has no leader';
    const store = coordinator.cluster.store(id);
    if (store === undefined) return 'the store has not registered with PD yet';
    if (store.isTombstone) this.roster.leave(id);
    else coordinator.cluster.removeStore(id);
    return undefined;
  }
}
