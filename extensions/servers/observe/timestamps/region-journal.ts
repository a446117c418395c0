import { SECOND_US } from '../../../../base/time-units.ts';
import type { RunConditions } from '../../../../checker/statements/judge.ts';
import type { SeenRegionChange } from '../../../../rules/server-evidence.ts';
import { type PdRegion, votersOf } from '../../connect/pd-api.ts';

const CHANGES_KEPT = 32;
/** A leader reports a change to PD at once, unless it is overloaded. */
const REPORT_US = 10 * SECOND_US;
const SHOWN = { before: 4, after: 1 };

/** The latest states of each region of the workload. */
export class RegionJournal {
  private regions = new Map<number, readonly SeenRegionChange[]>();
  private changedUs = 0;
  private firstUs: number | undefined = undefined;
  private seenUs: number | undefined = undefined;

  /** @param stores the id of each node */
  update(view: readonly PdRegion[], stores: ReadonlyMap<string, number>, atUs: number): void {
    const names = new Map([...stores].map(([name, id]) => [id, name]));
    const nameOf = (id?: number): string => (id ? (names.get(id) ?? `store ${id}`) : 'none');
    this.firstUs ??= atUs;
    this.seenUs = atUs;
    const before = this.regions;
    this.regions = new Map();
    for (const region of view) {
      const { id, leader, epoch } = region;
      const voters = votersOf(region).map(nameOf).sort().join(', ');
      const state = `leader ${nameOf(leader?.store_id)}; voters ${voters}; version ${epoch?.version}, conf_ver ${epoch?.conf_ver}`;
      const known = before.get(id) ?? [];
      const isSame = known.at(-1)?.state === state;
      if (!isSame) this.changedUs = atUs;
      this.regions.set(
        id,
        isSame ? known : [...known.slice(1 - CHANGES_KEPT), { atUs, region: id, state }],
      );
    }
  }

  /** Whether any region has changed since the transaction of a statement began. */
  readonly hasChanged: RunConditions['couldLoseLock'] = ({ exposedSinceUs, untilUs }) => {
    if (this.seenUs === undefined) return 'unknown';
    if (this.changedUs >= exposedSinceUs) return 'yes';
    return this.seenUs > untilUs + REPORT_US ? 'no' : 'not yet known';
  };

  /** The first view is no change. */
  changedSince(timeUs: number): number[] {
    const fromUs = Math.max(timeUs, this.firstUs ?? 0);
    return [...this.regions].flatMap(([id, all]) =>
      all.some(({ atUs }) => atUs > fromUs) ? id : [],
    );
  }

  around(region: number, atUs: number): SeenRegionChange[] {
    const changes = this.regions.get(region) ?? [];
    const earlier = changes.filter((change) => change.atUs <= atUs).length;
    return changes.slice(Math.max(0, earlier - SHOWN.before), earlier + SHOWN.after);
  }
}
