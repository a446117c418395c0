import { cached } from '../../base/cached.ts';
import type { PdObserver } from '../pd/observer.ts';
import { virtualUs } from '../shared/timestamp.ts';
import type { RegionInfo } from '../tikv/request.ts';

/**
 * A period in which a node believed that it was leader: of a region in a term, or of PD by its
 * lease. `Node` is its id or its name.
 */
export interface LeaderTerm<Node = string> {
  readonly node: Node;
  readonly fromUs: number;
  /** Infinite while it lasts. */
  readonly untilUs: number;
  /** Only for a region's leader. */
  readonly term?: number;
}

/** A run of non-decreasing timestamps that one PD member issued. */
export interface TimestampRun<Node = string> {
  readonly node: Node;
  readonly fromUs: number;
  readonly untilUs: number;
  /** The first and the last of them, as virtual times. */
  readonly firstUs: number;
  readonly lastUs: number;
}

/** A split or a merge of a region, as its first peer applied it. */
export interface BorderChange {
  readonly atUs: number;
  /** The change, as a clause about the region: `been split`. */
  readonly text: string;
}

export interface PeerMove<Node = string> {
  readonly node: Node;
  readonly atUs: number;
  readonly isAdded: boolean;
}

/** The latest leaders of a region and of PD, oldest first. */
export interface Leadership {
  readonly leaders: readonly LeaderTerm[];
  /** Of the same region. */
  readonly borders: readonly BorderChange[];
  /** The stores on which that region has gained or lost a peer. */
  readonly moves: readonly PeerMove[];
  /** Leases of PD's leaders. */
  readonly leases: readonly LeaderTerm[];
  readonly issues: readonly TimestampRun[];
}

/** Leader terms and timestamp runs kept per region, and for PD. */
const KEPT = 24;

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

/** Records each region's leaders and key range changes. */
export class RegionLeaders {
  /** The latest of either, in any region. */
  changedUs = 0;
  private readonly byRegion = new Map<number, Mutable<LeaderTerm<number>>[]>();
  private readonly borders = new Map<number, BorderChange[]>();

  readonly moves = new Map<number, PeerMove<number>[]>();

  of(region: number): readonly LeaderTerm<number>[] {
    return this.byRegion.get(region) ?? [];
  }

  elected(region: number, term: number, node: number, nowUs: number): void {
    const terms = this.byRegion.get(region) ?? [];
    this.changedUs = nowUs;
    this.byRegion.set(region, terms);
    keep(terms, { node, fromUs: nowUs, untilUs: Number.POSITIVE_INFINITY, term });
  }

  steppedDown(region: number, node: number, nowUs: number): void {
    end(this.byRegion.get(region) ?? [], node, nowUs);
  }

  bordersOf(region: number): readonly BorderChange[] {
    return this.borders.get(region) ?? [];
  }

  bordersChanged(region: number, text: string, nowUs: number): void {
    const changes = this.borders.get(region) ?? [];
    this.changedUs = nowUs;
    this.borders.set(region, changes);
    keep(changes, { atUs: nowUs, text });
  }

  peersChanged(before: RegionInfo, after: RegionInfo, atUs: number): void {
    const has = ({ peers }: RegionInfo, node: number): boolean =>
      peers.some(({ store }) => store === node);
    for (const { store: node } of [...before.peers, ...after.peers]) {
      const isAdded = has(after, node);
      if (isAdded !== has(before, node))
        keep(
          cached(this.moves, after.id, () => []),
          { node, atUs, isAdded },
        );
    }
  }

  died(node: number, nowUs: number): void {
    for (const terms of this.byRegion.values()) end(terms, node, nowUs);
  }
}

/** Records the leases and timestamps of PD's members, then passes them to the invariants. */
export class PdLeaders implements PdObserver {
  readonly leases: Mutable<LeaderTerm<number>>[] = [];
  readonly issues: Mutable<TimestampRun<number>>[] = [];

  constructor(
    private readonly invariants: PdObserver,
    private readonly nowUs: () => number,
  ) {}

  get responses(): PdObserver['responses'] {
    return this.invariants.responses;
  }

  granted(ts: number, count: number, savedMs: number, node: number): void {
    const nowUs = this.nowUs();
    const lastUs = virtualUs(ts);
    const latest = this.issues.at(-1);
    if (latest?.node === node && latest.lastUs <= lastUs) {
      latest.untilUs = nowUs;
      latest.lastUs = lastUs;
    } else keep(this.issues, { node, fromUs: nowUs, untilUs: nowUs, firstUs: lastUs, lastUs });
    this.invariants.granted(ts, count, savedMs, node);
  }

  heard(node: number, from: number): void {
    this.invariants.heard(node, from);
  }

  leased(node: number, untilUs: number, members: number): void {
    const fromUs = this.nowUs();
    const latest = this.leases.findLast((lease) => lease.node === node);
    if (latest !== undefined && latest.untilUs >= fromUs) latest.untilUs = untilUs;
    else keep(this.leases, { node, fromUs, untilUs });
    this.invariants.leased(node, untilUs, members);
  }

  released(node: number): void {
    end(this.leases, node, this.nowUs());
    this.invariants.released(node);
  }

  reported(...now: Parameters<PdObserver['reported']>): void {
    this.invariants.reported(...now);
  }

  scheduled(...now: Parameters<PdObserver['scheduled']>): void {
    this.invariants.scheduled(...now);
  }
}

/** The latest leaders, by the names of their nodes. */
export function leadershipOf(
  region: number,
  leaders: RegionLeaders,
  { leases, issues }: PdLeaders,
  nameOf: (node: number) => string,
): Leadership {
  const named = <T extends { readonly node: number }>(all: readonly T[]) =>
    all.map((one) => ({ ...one, node: nameOf(one.node) }));
  return {
    leaders: named(leaders.of(region)),
    borders: leaders.bordersOf(region),
    moves: named(leaders.moves.get(region) ?? []),
    leases: named(leases),
    issues: named(issues),
  };
}

function keep<T>(all: T[], latest: T): void {
  all.push(latest);
  if (all.length > KEPT) all.shift();
}

/** Ends the latest term of a node, if it is still open. */
function end(terms: readonly Mutable<LeaderTerm<number>>[], node: number, nowUs: number): void {
  const latest = terms.findLast((each) => each.node === node);
  if (latest !== undefined && latest.untilUs > nowUs) latest.untilUs = nowUs;
}
