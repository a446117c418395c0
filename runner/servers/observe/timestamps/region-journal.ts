import type { SeenRegionChange } from '../../../../rules/server-evidence.ts';
import { type PdRegion, votersOf } from '../../connect/pd-api.ts';

const CHANGES_KEPT = 32;
const SHOWN = { before: 4, after: 1 };

/** The latest states of each region of the workload. */
export class RegionJournal {
  private regions = new Map<number, readonly SeenRegionChange[]>();

  /** @param stores the id of each node */
  update(view: readonly PdRegion[], stores: ReadonlyMap<string, number>, atUs: number): void {
    const names = new Map([...stores].map(([name, id]) => [id, name]));
    const nameOf = (id?: number): string => (id ? (names.get(id) ?? `store ${id}`) : 'none');
    const before = this.regions;
    this.regions = new Map();
    for (const region of view) {
      const { id, leader, epoch } = region;
      const voters = votersOf(region).map(nameOf).sort().join(', ');
      const state = `leader ${nameOf(leader?.store_id)}; voters ${voters}; version ${epoch?.version}, conf_ver ${epoch?.conf_ver}`;
      const known = before.get(id) ?? [];
      const isSame = known.at(-1)?.state === state;
      this.regions.set(
        id,
        isSame ? known : [...known.slice(1 - CHANGES_KEPT), { atUs, region: id, state }],
      );
    }
  }

  around(region: number, atUs: number): SeenRegionChange[] {
    const changes = this.regions.get(region) ?? [];
    const earlier = changes.filter((change) => change.atUs <= atUs).length;
    return changes.slice(Math.max(0, earlier - SHOWN.before), earlier + SHOWN.after);
  }
}
