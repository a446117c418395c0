import type { Engine } from '../../cluster/tikv/index.ts';
import { boundsIn } from '../../cluster/tikv/region/snapshot.ts';
import type { RegionInfo } from '../../cluster/tikv/request.ts';
import { shownPeer, shownRegion } from './tikv-show.ts';
import type { TikvWorld } from './tikv-world.ts';

/**
 * Compares all replicas of all regions in an idle cluster. Returns the problems: keys without a
 * region, and peers that are missing, lag or have different data.
 */
export function copiesOf(world: TikvWorld): string[] {
  const problems: string[] = [];
  let end = '';
  for (const { region } of world.pd.regions.all()) {
    if (region.startKey !== end) problems.push(`a gap before ${shownRegion(region)}`);
    end = region.endKey;
    problems.push(...copiesOfRegion(world, region));
  }
  if (end !== '') problems.push('a gap at the end');
  return problems;
}

function copiesOfRegion(world: TikvWorld, region: RegionInfo): string[] {
  const problems: string[] = [];
  let first: readonly string[] | undefined;
  for (const { id, store } of region.peers) {
    const peer = world.store(store)?.raft.peers.get(region.id);
    if (peer === undefined || peer.id !== id) {
      problems.push(`${shownRegion(region)}: no peer ${id} on tikv-${store}`);
      continue;
    }
    const copy = [`applied ${peer.storage.applied}`, ...contents(peer.store.engine, region)];
    first ??= copy;
    const differs = copy.length !== first.length || copy.some((word, i) => word !== first?.[i]);
    if (differs) problems.push(`tikv-${store}: other data: ${firstDifference(copy, first)}`);
    if (differs || shownRegion(peer.region) !== shownRegion(region)) {
      problems.push(`tikv-${store}: ${shownPeer(peer)}, should be ${shownRegion(region)}`);
    }
  }
  return problems;
}

function firstDifference(some: readonly string[], others: readonly string[]): string {
  const at = some.findIndex((word, i) => word !== others[i]);
  const place = at < 0 ? some.length : at;
  return `${some[place]} instead of ${others[place]}`;
}

/** Every record and lock of a region. */
function contents(engine: Engine, region: RegionInfo): string[] {
  const words: string[] = [];
  for (const tree of engine.allTrees()) {
    tree.eachLeaf(...boundsIn(tree, region), (leaf, from, to) => {
      for (let at = from; at < to; at++) {
        const value = leaf.valuesAt(at).join(',');
        words.push(`${leaf.keyAt(at)}@${leaf.commitTs(at)}.${leaf.type(at)}=${value}`);
      }
    });
  }
  for (const lock of engine.locks.inRange(region.startKey, region.endKey)) {
    words.push(`lock ${lock.key.encoded} ${lock.startTs}`);
  }
  return words;
}
