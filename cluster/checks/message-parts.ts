/** Phrases shared by the messages of the cluster's checks. */

import { formatSize } from '../../base/size.ts';
import { type Message, type Part, say, txn } from '../../rules/message.ts';
import { nameOfKey } from '../inspect/name-of-key.ts';
import type { Key } from '../shared/key.ts';
import { physicalMs, virtualUs } from '../shared/timestamp.ts';
import type { MemoryLeak, Tracker } from '../tidb/index.ts';
import { TRACKER_NAMES } from '../tidb/language.ts';
import type { RaftCommand } from '../tikv/command.ts';
import type { RegionInfo } from '../tikv/request.ts';

/** `85 µs`, `243 ms`, `10.0 s`. */
export function duration(us: number): string {
  if (us < 1000) return `${us} µs`;
  return us < 1_000_000 ? `${Math.round(us / 1000)} ms` : `${(us / 1_000_000).toFixed(1)} s`;
}

/** How far a timestamp is below a newer or equal one. */
export function older(timestamp: number, newer: number): string {
  const ms = physicalMs(newer) - physicalMs(timestamp);
  if (ms > 0) return `${duration(ms * 1000)} older than`;
  return timestamp === newer ? 'equal to' : 'less than 1 ms older than';
}

/** How far a timestamp is above an older one. */
export function newerThan(timestamp: number, olderTs: number): string {
  const ms = physicalMs(timestamp) - physicalMs(olderTs);
  return ms > 0 ? `${duration(ms * 1000)} newer than` : 'less than 1 ms newer than';
}

export function keyPart(key: Key): Part {
  return { key: nameOfKey(key) };
}

export function lockPart({
  startTs,
  key,
}: {
  readonly startTs: number;
  readonly key: Key;
}): Message {
  return say`the lock of ${txn(startTs)} on ${keyPart(key)}`;
}

/** The time of a commit timestamp. */
export function commitTime(commitTs: number): Part {
  return { atUs: virtualUs(commitTs) };
}

/** The change that a command makes to a region's key range; undefined if it makes none. */
export function borderChange(command: RaftCommand): string | undefined {
  switch (command.kind) {
    case 'batch-split':
      return 'been split';
    case 'prepare-merge':
      return `started to merge into region ${command.target.id}`;
    case 'commit-merge':
      return `absorbed region ${command.source.id}`;
    case 'rollback-merge':
      return 'rolled back a merge';
    default:
      return undefined;
  }
}

/** The bytes of a tracker, and the part of the statement that holds most of them; empty if none. */
export function held(tracker: Tracker, where: string, operators: MemoryLeak['operators']): string {
  if (tracker.consumed === 0) return '';
  const { consumed } = largestLeafOf(tracker);
  const part = consumed < tracker.consumed ? `, ${formatSize(consumed)} of it` : '';
  return `${formatSize(tracker.consumed)} ${where}${part} for its ${holderOf(tracker, operators)}`;
}

function largestLeafOf(tracker: Tracker): Tracker {
  if (tracker.children.length === 0) return tracker;
  return largestLeafOf(tracker.children.reduce((a, b) => (b.consumed > a.consumed ? b : a)));
}

/** The operator or the part of one that holds the most of a tracker's bytes. */
export function holderOf(tracker: Tracker, operators: MemoryLeak['operators']): string {
  const holder = largestLeafOf(tracker);
  const [, operator = `operator ${holder.label}`] =
    operators.find(([id]) => id === holder.label) ?? [];
  return TRACKER_NAMES[holder.label] ?? operator;
}

/** Without its plan id. All readers share the code that tracks their responses. */
export function kindOfHolder(name: string): string {
  return /Reader|LookUp/.test(name) ? 'reader' : name.replace(/[_ ]-?\d+$/, '');
}

export function epochOf({ epoch }: Pick<RegionInfo, 'epoch'>): string {
  return `version ${epoch.version}, conf_ver ${epoch.confVer}`;
}
