import type { PeerStorage } from './peer-storage.ts';

/** Minimum number of applied entries worth compacting (`raft-log-gc-threshold`). */
const THRESHOLD = 50;
/**
 * Entries kept for a lagging peer; beyond that it gets a snapshot (`…-count-limit`). TiKV derives
 * 73,728 from the region size of 96 MiB, so the limit shrinks with the scale.
 */
const COUNT_LIMIT_PER_KEY = 73_728 / 657_930;

/**
 * The index up to which a leader's log may be compacted; undefined if that is not worthwhile.
 * Source: TiKV `on_raft_gc_log_tick`.
 *
 * @param matchOf last entry that another peer is known to have
 */
export function garbageIn(
  { log, applied, region, peer }: PeerStorage,
  matchOf: (peer: number) => number,
  regionSplitKeys: number,
): number | undefined {
  const { truncatedIndex } = log;
  if (applied - truncatedIndex < THRESHOLD) return undefined;
  let index = applied;
  for (const { id } of region.peers) if (id !== peer) index = Math.min(index, matchOf(id));
  if (applied - truncatedIndex > COUNT_LIMIT_PER_KEY * regionSplitKeys) index = applied;
  return index - truncatedIndex < THRESHOLD ? undefined : index - 1;
}
