import { Durations } from '../shared/durations.ts';
import type { TriggerEvent, TriggerListener } from '../shared/trigger-event.ts';
import type { ClusterCounters } from '../surface.ts';
import type { Decision, StoreObserver } from '../tikv/index.ts';
import type { RegionInfo } from '../tikv/request.ts';
import { RegionLeaders } from './leadership.ts';

/** A region's last known leader, when its store died, and since when a request has waited. */
interface LastLeader {
  readonly store: number;
  diedAtUs: number | undefined;
  missedAtUs: number | undefined;
}

const TRIGGER_OF: Partial<Record<Decision['body']['kind'], TriggerEvent>> = {
  'pessimistic-lock': 'lock',
  prewrite: 'prewrite',
  commit: 'commit',
};

/**
 * Counts region changes for the summary of a run, and emits the events that faults can wait for.
 */
export class RegionCounters
  implements
    Pick<
      StoreObserver,
      'elected' | 'decided' | 'steppedDown' | 'transferred' | 'readOnReplica' | 'split'
    >,
    Pick<StoreObserver, 'merged' | 'membersChanged' | 'notLeader'>
{
  readonly leaders = new RegionLeaders();
  /** Receives the events that faults can wait for. */
  onTrigger: TriggerListener = () => {};
  private leaderTransfers = 0;
  private elections = 0;
  private splits = 0;
  private merges = 0;
  private peerMoves = 0;
  private replicaReads = 0;
  private readonly leaderless = new Durations();
  private readonly leaderWaits = new Durations();
  private readonly leaderOf = new Map<number, LastLeader>();

  constructor(protected readonly nowUs: () => number) {}

  get counts(): Omit<ClusterCounters, 'tsoOutages' | 'withoutTso'> {
    const { leaderTransfers, elections, splits, merges, peerMoves, replicaReads } = this;
    const changes = { leaderTransfers, elections, splits, merges, peerMoves, replicaReads };
    return {
      ...changes,
      leaderless: this.leaderless.summary,
      leaderWaits: this.leaderWaits.summary,
    };
  }

  elected(region: RegionInfo, term: number, store: number): void {
    this.elections++;
    this.leaders.elected(region.id, term, store, this.nowUs());
    const { diedAtUs, missedAtUs } = this.leaderOf.get(region.id) ?? {};
    if (diedAtUs !== undefined) this.leaderless.add(this.nowUs() - diedAtUs);
    if (missedAtUs !== undefined) this.leaderWaits.add(this.nowUs() - missedAtUs);
    this.leaderOf.set(region.id, { store, diedAtUs: undefined, missedAtUs: undefined });
    this.onTrigger('leader', store, region.id);
  }

  /** Emitted before the command is applied, so a fault can hit before the response. */
  decided(region: RegionInfo, { body, executed }: Decision): void {
    const event = TRIGGER_OF[body.kind];
    if (event !== undefined && executed.modifies.length > 0) this.happened(event, region);
  }

  notLeader(region: RegionInfo): void {
    const leader = this.leaderOf.get(region.id);
    if (leader?.diedAtUs !== undefined) leader.missedAtUs ??= this.nowUs();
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

  /** Removing a peer completes a move. */
  membersChanged(before: RegionInfo, after: RegionInfo, leads: boolean): void {
    if (!leads) return;
    if (after.peers.length < before.peers.length) this.peerMoves++;
    this.happened('members', after);
  }

  private happened(event: TriggerEvent, { id }: RegionInfo): void {
    const leader = this.leaderOf.get(id);
    if (leader !== undefined) this.onTrigger(event, leader.store, id);
  }
}
