import { countBefore } from '../../../base/binary-search.ts';
import { contains } from '../region-predicates.ts';
import {
  type AuditedCluster,
  type Replica,
  type Replicas,
  regionsOf,
} from '../state/audited-cluster.ts';

/**
 * Finds the replica that has all applied records of a key. Listing the regions costs more the
 * larger a table is, so the list is kept until it gives a replica that no longer qualifies.
 */
export class ReplicaLocator {
  private regions: readonly Replicas[] = [];

  constructor(private readonly cluster: AuditedCluster) {}

  /** Undefined if the key's region is being merged, or no replica of it is up to date. */
  locate(key: string): Replica | undefined {
    const known = this.listed(key);
    if (known !== undefined) return known;
    this.regions = regionsOf(this.cluster).current;
    return this.listed(key);
  }

  private listed(key: string): Replica | undefined {
    const next = countBefore(this.regions, ([{ storage }]) => storage.region.startKey <= key);
    const [replica] = this.regions[next - 1] ?? [];
    if (replica === undefined) return undefined;
    const { storage, disk } = replica;
    const { region, merging } = storage;
    if (!contains(region, key) || disk.peers.get(region.id) !== storage || merging)
      return undefined;
    return this.cluster.invariants.isUpToDate(storage) ? replica : undefined;
  }
}
