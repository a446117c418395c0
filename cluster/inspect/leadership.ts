import type { PdWitness } from '../pd/witness.ts';
import { virtualUs } from '../shared/timestamp.ts';

/**
 * A stretch in which a node believed that it led: a region in a term, or PD by its lease. `Node` is
 * its number, or its name.
 */
export interface Reign<Node = string> {
  readonly node: Node;
  readonly fromUs: number;
  /** Infinite while it lasts. */
  readonly untilUs: number;
  /** Of a region's leader. */
  readonly term?: number;
}

/** Timestamps that one member of PD issued in a row, none older than the one before. */
export interface Issue<Node = string> {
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

/** The latest leaders of a region and of PD, oldest first. */
export interface Leadership {
  readonly leaders: readonly Reign[];
  /** Of the same region. */
  readonly borders: readonly BorderChange[];
  /** Leases of PD's leaders. */
  readonly leases: readonly Reign[];
  readonly issues: readonly Issue[];
}

/** Reigns and issues that are kept of each region, and of PD. */
const KEPT = 24;

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

/**
 * Records each region's leaders, and changes of its borders. Nothing in the cluster reads it: a
 * report does.
 */
export class RegionLeaders {
  private readonly byRegion = new Map<number, Mutable<Reign<number>>[]>();
  private readonly borders = new Map<number, BorderChange[]>();

  of(region: number): readonly Reign<number>[] {
    return this.byRegion.get(region) ?? [];
  }

  elected(region: number, term: number, node: number, nowUs: number): void {
    const reigns = this.byRegion.get(region) ?? [];
    this.byRegion.set(region, reigns);
    keep(reigns, { node, fromUs: nowUs, untilUs: Number.POSITIVE_INFINITY, term });
  }

  steppedDown(region: number, node: number, nowUs: number): void {
    end(this.byRegion.get(region) ?? [], node, nowUs);
  }

  bordersOf(region: number): readonly BorderChange[] {
    return this.borders.get(region) ?? [];
  }

  bordersChanged(region: number, text: string, nowUs: number): void {
    const changes = this.borders.get(region) ?? [];
    this.borders.set(region, changes);
    keep(changes, { atUs: nowUs, text });
  }

  died(node: number, nowUs: number): void {
    for (const reigns of this.byRegion.values()) end(reigns, node, nowUs);
  }
}

/** Records the leases and timestamps of PD's members, before the invariants judge them. */
export class PdLeaders implements PdWitness {
  readonly leases: Mutable<Reign<number>>[] = [];
  readonly issues: Mutable<Issue<number>>[] = [];

  constructor(
    private readonly judge: PdWitness,
    private readonly nowUs: () => number,
  ) {}

  granted(ts: number, count: number, savedMs: number, node: number): void {
    const nowUs = this.nowUs();
    const lastUs = virtualUs(ts);
    const latest = this.issues.at(-1);
    if (latest?.node === node && latest.lastUs <= lastUs) {
      latest.untilUs = nowUs;
      latest.lastUs = lastUs;
    } else keep(this.issues, { node, fromUs: nowUs, untilUs: nowUs, firstUs: lastUs, lastUs });
    this.judge.granted(ts, count, savedMs, node);
  }

  heard(node: number, from: number): void {
    this.judge.heard(node, from);
  }

  leased(node: number, untilUs: number, members: number): void {
    const fromUs = this.nowUs();
    const latest = this.leases.findLast((lease) => lease.node === node);
    if (latest !== undefined && latest.untilUs >= fromUs) latest.untilUs = untilUs;
    else keep(this.leases, { node, fromUs, untilUs });
    this.judge.leased(node, untilUs, members);
  }

  released(node: number): void {
    end(this.leases, node, this.nowUs());
    this.judge.released(node);
  }

  scheduled(...now: Parameters<PdWitness['scheduled']>): void {
    this.judge.scheduled(...now);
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
    leases: named(leases),
    issues: named(issues),
  };
}

function keep<T>(all: T[], latest: T): void {
  all.push(latest);
  if (all.length > KEPT) all.shift();
}

/** Ends the latest reign of a node, if it still lasts. */
function end(reigns: readonly Mutable<Reign<number>>[], node: number, nowUs: number): void {
  const latest = reigns.findLast((reign) => reign.node === node);
  if (latest !== undefined && latest.untilUs > nowUs) latest.untilUs = nowUs;
}
