import { cached } from '../../../base/cached.ts';
import type { Dictionary } from '../../shared/columns/dictionary.ts';
import type { KeySpace } from '../../shared/key.ts';
import type { LeafRows, Successors } from './leaf-rows.ts';

/** A replica that lags by fewer rounds of garbage collection than this still shares its leaves. */
const ROUNDS_KEPT = 3;

/** The changes of leaves since a round of garbage collection began. */
interface Round {
  readonly safePoint: number;
  /** Weak, so that old rows are freed as soon as the last replica has left them. */
  readonly successors: WeakMap<LeafRows, Successors>;
  /** The empty rows with which the trees of a space start, by its id. */
  readonly beginnings: Map<number, LeafRows>;
}

/**
 * Lets the replicas of a cluster keep sharing leaves: a replica that splits or collects a leaf gets
 * the rows that an earlier one has made. Only recent results are kept, because a dead store would
 * otherwise retain every state that its leaves have had since. A store that lags further continues
 * with its own copies.
 */
class SharedLeaves {
  /** Counter for the ids of `LeafRows`. */
  made = 0;
  /** Newest first. */
  private rounds: [Round, ...Round[]] = [newRound(0)];

  /** The empty rows with which every store's tree of a space starts. */
  beginning({ id }: KeySpace, none: () => LeafRows): LeafRows {
    const round = this.rounds.find(({ beginnings }) => beginnings.has(id)) ?? this.rounds[0];
    return cached(round.beginnings, id, none);
  }

  /** The results of splitting and collecting these rows, if a replica has done that recently. */
  successorsOf(rows: LeafRows): Successors | undefined {
    return this.rounds.find(({ successors }) => successors.has(rows))?.successors.get(rows);
  }

  /** Adds to the successors of these rows. */
  remember(rows: LeafRows, more: Partial<Successors>): void {
    const known = this.successorsOf(rows) ?? { divisions: [], collection: undefined };
    this.rounds[0].successors.set(rows, { ...known, ...more });
  }

  /** Called before every garbage collection. */
  collectsAt(safePoint: number): void {
    if (safePoint <= this.rounds[0].safePoint) return;
    this.rounds = [newRound(safePoint), ...this.rounds.slice(0, ROUNDS_KEPT - 1)];
  }
}

function newRound(safePoint: number): Round {
  return { safePoint, successors: new WeakMap(), beginnings: new Map() };
}

const byCluster = new WeakMap<Dictionary, SharedLeaves>();

/** A cluster has one dictionary, so stores with the same one share their leaves. */
export function sharedLeavesOf(dictionary: Dictionary): SharedLeaves {
  return cached(byCluster, dictionary, () => new SharedLeaves());
}
