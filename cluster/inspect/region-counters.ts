import { Durations } from '../shared/durations.ts';
import type { Moment } from '../shared/moment.ts';
import type { ClusterCounters } from '../surface.ts';
import type { Decision, Witness } from '../tikv/index.ts';
import type { RegionInfo } from '../tikv/request.ts';
import { RegionLeaders } from './leadership.ts';

/** A region's leader as it was last heard of, and when its store died. */
interface LastLeader {
  readonly store: number;
  diedAtUs: number | undefined;
}

const MOMENT_OF: Partial<Record<Decision['body']['kind'], Moment>> = {
  'pessimistic-lock': 'lock',
  prewrite: 'prewrite',
  commit: 'commit',
};

/** Counts the changes of regions, for the summary of a run, and tells of them. */
export class RegionCounters
  implements
    Pick<
      Witness,
      'elected' | 'decided' | 'steppedDown' | 'transferred' | 'readOnReplica' | 'split'
    >,
    Pick<Witness, 'merged' | 'membersChanged'>
{
  readonly leaders = new RegionLeaders();
  /** Told of the events that faults can wait for. */
  onMoment: (event: Moment, node: number) => void = () => {};
  private leaderTransfers = 0;
  private elections = 0;
  private splits = 0;
  private merges = 0;
  private peerMoves = 0;
  private replicaReads = 0;
  private readonly leaderless = new Durations();
  private readonly leaderOf = new Map<number, LastLeader>();

  constructor(protected readonly nowUs: () => number) {}

  get counts(): Omit<ClusterCounters, 'tsoOutages' | 'withoutTso'> {
    const { leaderTransfers, elections, splits, merges, peerMoves, replicaReads } = this;
    const leaderless = this.leaderless.summary;
    return { leaderTransfers, elections, splits, merges, peerMoves, replicaReads, leaderless };
  }

  elected(region: RegionInfo, term: number, store: number): void {
    this.elections++;
    this.leaders.elected(region.id, term, store, this.nowUs());
    const diedAtUs = this.leaderOf.get(region.id)?.diedAtUs;
    if (diedAtUs !== undefined) this.leaderless.add(this.nowUs() - diedAtUs);
    this.leaderOf.set(region.id, { store, diedAtUs: undefined });
    this.onMoment('leader', store);
  }

  /** Faults strike before it is carried out, and thus also before it is answered. */
  decided(region: RegionInfo, { body, executed }: Decision): void {
    const moment = MOMENT_OF[body.kind];
    if (moment !== undefined && executed.modifies.length > 0) this.happened(moment, region);
  }

  steppedDown(region: RegionInfo, store: number): void {
    this.leaders.steppedDown(region.id, store, this.nowUs());
  }

  /** A store was killed or lost its power: its regions have no leader until the next election. */
  storeDied(store: number): void {
    this.leaders.died(store, this.nowUs());
    for (const leader of this.leaderOf.values()) {
      if (leader.store === store) leader.diedAtUs ??= this.nowUs();
    }
  }

  transferred(): void {
    this.leaderTransfers++;
  }

  readOnReplica(): void {
    this.replicaReads++;
  }

  split(before: RegionInfo, after: readonly RegionInfo[], leads: boolean): void {
    if (!leads) return;
    this.splits += after.length - 1;
    this.happened('split', before);
  }

  merged(target: RegionInfo, source: RegionInfo, leads: boolean, _missing: number): void {
    this.leaderOf.delete(source.id);
    if (!leads) return;
    this.merges++;
    this.happened('merge', target);
  }

  /** A peer that leaves ends a move, or makes room. */
  membersChanged(before: RegionInfo, after: RegionInfo, leads: boolean): void {
    if (!leads) return;
    if (after.peers.length < before.peers.length) this.peerMoves++;
    this.happened('members', after);
  }

  private happened(moment: Moment, { id }: RegionInfo): void {
    const leader = this.leaderOf.get(id);
    if (leader !== undefined) this.onMoment(moment, leader.store);
  }
}
