import { say } from '../../../rules/message.ts';
import type { RegionHeartbeat } from '../../pd/heartbeat.ts';
import type { BasicCluster } from '../../pd/inventory/basic-cluster.ts';
import type { Assertions } from '../assertions.ts';
import { epochOf } from '../message-parts.ts';
import { isOlder, overlaps } from '../region-predicates.ts';

/** Regions from the start of a heartbeat's range that are compared with it. */
const OVERLAPS_EXAMINED = 16;

/** PD ignores a heartbeat from a deposed leader, or about an older state of a region. */
export class HeartbeatRules {
  /** The heartbeats being handled that are stale, each with the newer one that PD had. */
  private stale: (readonly [stale: RegionHeartbeat, newer: RegionHeartbeat])[] = [];

  constructor(private readonly rules: Assertions) {}

  received(heartbeats: readonly RegionHeartbeat[], cluster: BasicCluster): void {
    for (const heartbeat of heartbeats) {
      const newer = newerThan(heartbeat, cluster);
      if (newer === undefined) continue;
      const mayBeEvicted = heartbeats.some(
        (other) => other !== heartbeat && overlaps(other.region, newer.region),
      );
      if (mayBeEvicted) this.rules.skipped['pd.heartbeats']++;
      else this.stale.push([heartbeat, newer]);
    }
  }

  handled(cluster: BasicCluster): void {
    if (this.stale.length === 0) return;
    this.rules.examined['pd.heartbeats'] += this.stale.length;
    const accepted = this.stale.find(([stale]) => cluster.region(stale.region.id) === stale);
    this.stale = [];
    if (accepted === undefined) return;
    const [stale, newer] = accepted;
    const replaced = `${describe(newer)} by the stale heartbeat of ${describe(stale)}`;
    this.rules.fail('pd.heartbeats', say`PD replaced ${replaced}`, {
      expected: `${describe(newer)} is kept`,
      observed: `${describe(stale)} was accepted`,
      region: stale.region.id,
    });
  }
}

function newerThan({ region, term }: RegionHeartbeat, cluster: BasicCluster) {
  const own = cluster.region(region.id);
  if (own !== undefined && (term < own.term || isOlder(region.epoch, own.region.epoch))) return own;
  if (own?.region.epoch.version === region.epoch.version) return undefined;
  return cluster
    .scanRegions(region.startKey, OVERLAPS_EXAMINED)
    .find((one) => overlaps(one.region, region) && one.region.epoch.version > region.epoch.version);
}

function describe({ region, term }: RegionHeartbeat): string {
  return `region ${region.id} (${epochOf(region)}, term ${term})`;
}
