import { say } from '../../../rules/message.ts';
import type { Decision } from '../../tikv/index.ts';
import type { RegionInfo } from '../../tikv/request.ts';
import type { Assertions } from '../assertions.ts';
import { transactionOf } from '../effects.ts';
import { epochOf, keyPart } from '../message-parts.ts';
import { contains, isOlder, overlaps } from '../region-predicates.ts';

/** The step that gave a region its new epoch. */
export type RegionChange = 'a split' | 'a merge' | 'a membership change';

/** Two epochs of one region must be ordered. */
export function checkEpochs(
  was: RegionInfo,
  region: RegionInfo,
  change: RegionChange,
  rules: Assertions,
): void {
  if (!isOlder(region.epoch, was.epoch) || !isOlder(was.epoch, region.epoch)) return;
  const epochs = `from (${epochOf(was)}) to (${epochOf(region)})`;
  rules.fail(
    'region.epoch',
    say`${change} moved part of the epoch of region ${region.id} back: ${epochs}`,
    {
      expected: `an epoch of at least ${epochOf(was)}`,
      observed: epochOf(region),
      region: region.id,
    },
  );
}

/** Two regions of one epoch version must not overlap. */
export function checkDisjoint(
  region: RegionInfo,
  other: RegionInfo,
  change: RegionChange,
  rules: Assertions,
): void {
  const { id, epoch } = region;
  if (other.id === id || other.epoch.version !== epoch.version) return;
  rules.examined['region.disjoint']++;
  if (!overlaps(other, region)) return;
  const both = `region ${id} and region ${other.id}`;
  rules.fail(
    'region.disjoint',
    say`after ${change}, ${both} overlap, both at epoch version ${epoch.version}`,
    {
      expected: 'disjoint key ranges',
      observed: `${both} have keys in common`,
      region: id,
    },
  );
}

export function checkPeers({ id, peers }: RegionInfo, rules: Assertions): void {
  rules.examined['region.members']++;
  const stores = new Set(peers.map(({ store }) => store)).size;
  if (stores === peers.length) return;
  rules.fail('region.members', say`region ${id} has two peers on one store`, {
    expected: 'one peer per store',
    observed: `${peers.length} peers on ${stores} stores`,
    region: id,
  });
}

/** @param missing entries of the source that the merging store has not applied */
export function checkMerge(
  target: RegionInfo,
  source: RegionInfo,
  missing: number,
  rules: Assertions,
): void {
  rules.examined['region.merge']++;
  if (missing <= 0) return;
  const both = `region ${target.id} absorbed region ${source.id}`;
  rules.fail(
    'region.merge',
    say`${both} on a store that had not applied ${missing} of its entries`,
    {
      expected: `all entries of region ${source.id} are applied first`,
      observed: `the store had not applied ${missing} of them`,
      region: target.id,
    },
  );
}

export function sameRange(a: RegionInfo, b: RegionInfo): boolean {
  const sameVersion = a.epoch.version === b.epoch.version;
  return sameVersion && a.startKey === b.startKey && a.endKey === b.endKey;
}

export function samePeers({ peers }: RegionInfo, other: RegionInfo): boolean {
  if (peers.length !== other.peers.length) return false;
  return peers.every(
    ({ id, role }, at) => id === other.peers[at]?.id && role === other.peers[at].role,
  );
}

/** A read beyond the region returns data that this peer does not keep up to date. */
export function checkRead(region: RegionInfo, start: string, end: string, rules: Assertions): void {
  const { id, startKey, endKey } = region;
  if (start >= end) return;
  rules.examined['region.key-range']++;
  if (start >= startKey && (endKey === '' || end <= endKey)) return;
  rules.fail('region.key-range', say`region ${id} served a read of keys outside its range`, {
    expected: 'EpochNotMatch',
    observed: `the read was served at (${epochOf(region)})`,
  });
}

export function checkWrite(
  region: RegionInfo,
  { body, executed }: Decision,
  rules: Assertions,
): void {
  const { modifies } = executed;
  if (modifies.length > 0) rules.examined['region.key-range']++;
  for (const modify of modifies) {
    const { key } = modify.kind === 'put-lock' ? modify.lock : modify;
    if (contains(region, key.encoded)) continue;
    const message = say`region ${region.id} changed ${keyPart(key)}, outside its range`;
    rules.fail('region.key-range', message, {
      expected: 'EpochNotMatch',
      observed: `a ${body.kind} request was executed`,
      keys: [key],
      transactions: [{ startTs: transactionOf(body), role: 'sent the request' }],
    });
  }
}
