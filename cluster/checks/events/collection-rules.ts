import { say } from '../../../rules/message.ts';
import { WRITE_DELETE, WRITE_PUT } from '../../mvcc/records.ts';
import { Allowance } from '../../shared/allowance.ts';
import { makeKey } from '../../shared/key.ts';
import type { Leaf } from '../../tikv/columns/leaf.ts';
import type { Tree } from '../../tikv/columns/tree.ts';
import type { Engine } from '../../tikv/index.ts';
import { boundsIn } from '../../tikv/region/snapshot.ts';
import type { RegionInfo } from '../../tikv/request.ts';
import type { Assertions } from '../assertions.ts';
import { keyPart } from '../message-parts.ts';

/** Records that are compared. GC runs every ten minutes, so a round may use ten times as many. */
const RECORDS_PER_MINUTE = 10_000;

/** GC changes no read at or above its safe point, and drops no record above it. */
export class CollectionRules {
  private readonly allowance = new Allowance(RECORDS_PER_MINUTE, 10 * RECORDS_PER_MINUTE);
  private before: readonly { readonly tree: Tree; readonly leaves: readonly Leaf[] }[] = [];

  constructor(
    private readonly rules: Assertions,
    private readonly nowUs: () => number,
  ) {}

  /** A peer is about to run GC. Its leaves are copied on write, so keeping them is cheap. */
  collecting(engine: Engine, region: RegionInfo, isUnlimited: boolean): void {
    if (!isUnlimited && !this.allowance.isAvailable(this.nowUs())) {
      this.rules.skipped['txn.garbage.reads']++;
      return;
    }
    const trees = engine.treesIn(region);
    this.before = trees.map((tree) => ({ tree, leaves: tree.share(...boundsIn(tree, region)) }));
  }

  collected(region: RegionInfo, safePoint: number): void {
    const { before } = this;
    this.before = [];
    let hasDropped = false;
    for (const { tree, leaves } of before) {
      const after = tree.share(...boundsIn(tree, region));
      if (rowsIn(after) === rowsIn(leaves)) continue;
      hasDropped = true;
      this.allowance.spend(this.nowUs(), rowsIn(leaves));
      const [old, kept] = [new Needed(leaves, safePoint), new Needed(after, safePoint)];
      while (old.commitTs === kept.commitTs && old.leaf !== undefined) {
        old.next();
        kept.next();
      }
      if (old.commitTs !== kept.commitTs) this.changed(tree, old, kept, safePoint);
    }
    if (hasDropped) this.rules.examined['txn.garbage.reads']++;
  }

  private changed({ space }: Tree, old: Needed, kept: Needed, safePoint: number): void {
    const isRevealed = old.key === undefined || (kept.key !== undefined && kept.key < old.key);
    const { leaf, position, commitTs } = isRevealed ? kept : old;
    const values = space.keyKinds.map((_, at) => leaf?.columns[at]?.get(leaf.order[position] ?? 0));
    const key = makeKey(
      space,
      values.map((value) => value ?? null),
    );
    const record = say`the record of ${keyPart(key)} at ts ${commitTs}`;
    const observed = isRevealed
      ? say`dropped a delete, and made ${record} visible again`
      : say`dropped ${record}, which a read at or above the safe point needs`;
    this.rules.fail('txn.garbage.reads', say`GC at safe point ${safePoint} ${observed}`, {
      component: 'gc',
      expected: 'every read at or above the safe point returns the same rows as before',
      observed: say`GC ${observed}`,
      keys: [key],
      transactions: [{ startTs: leaf?.startTs(position) ?? 0, commitTs, role: 'wrote the record' }],
    });
  }
}

function rowsIn(leaves: readonly Leaf[]): number {
  return leaves.reduce((sum, { rows }) => sum + rows, 0);
}

/** A cursor over the records above a safe point, and the puts that are visible at it. */
class Needed {
  /** Undefined at the end, where the commit timestamp is 0. */
  leaf: Leaf | undefined;
  position = -1;
  commitTs = 0;
  private index = 0;
  private isSettled = false;

  constructor(
    private readonly leaves: readonly Leaf[],
    private readonly safePoint: number,
  ) {
    this.leaf = leaves[0];
    this.next();
  }

  get key(): string | undefined {
    return this.leaf?.keyAt(this.position);
  }

  next(): void {
    for (let { leaf } = this; leaf !== undefined; leaf = this.leaf) {
      while (++this.position < leaf.rows) if (this.isNeeded(leaf, this.position)) return;
      this.leaf = this.leaves[++this.index];
      this.position = -1;
    }
    this.commitTs = 0;
  }

  private isNeeded(leaf: Leaf, position: number): boolean {
    if (!leaf.continues(position)) this.isSettled = false;
    if (this.isSettled) return false;
    this.commitTs = leaf.commitTs(position);
    if (this.commitTs > this.safePoint) return true;
    const type = leaf.type(position);
    this.isSettled = type === WRITE_PUT || type === WRITE_DELETE;
    return type === WRITE_PUT;
  }
}
