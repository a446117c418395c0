/**
 * Majorities, of one set of voters or of both halves of a joint configuration (thesis §4.3): a
 * decision needs a majority of each.
 */

import type { ConfState } from './membership.ts';
import type { FollowerProgress } from './progress.ts';

/** How many of `count` voters are a majority. */
export function majority(count: number): number {
  return (count >> 1) + 1;
}

/** The highest log index that a quorum holds. */
export function quorumMatch(peers: readonly FollowerProgress[]): number {
  return Math.min(reached(peers, true, false), reached(peers, false, false));
}

/** The latest heartbeat round that a quorum has acknowledged. */
export function quorumRound(peers: readonly FollowerProgress[]): number {
  return Math.min(reached(peers, true, true), reached(peers, false, true));
}

/** The values of one half, largest first; reused to avoid an allocation per decision. */
const scratch: number[] = [];

/** The number that a majority of one half has reached; no limit if the half is empty. */
function reached(peers: readonly FollowerProgress[], incoming: boolean, rounds: boolean): number {
  let count = 0;
  for (const peer of peers) {
    if (!(incoming ? peer.voter : peer.outgoing)) continue;
    const value = rounds ? peer.ackedRound : peer.match;
    let at = count++;
    while (at > 0 && (scratch[at - 1] as number) < value) {
      scratch[at] = scratch[at - 1] as number;
      at--;
    }
    scratch[at] = value;
  }
  return count === 0 ? Number.POSITIVE_INFINITY : (scratch[majority(count) - 1] as number);
}

/** Whether a quorum has responded recently; the leader counts itself. */
export function isQuorumActive(peers: readonly FollowerProgress[], self: number): boolean {
  const isActive = (half: readonly FollowerProgress[]): boolean =>
    half.filter(({ id, recentActive }) => recentActive || id === self).length * 2 > half.length;
  const outgoing = peers.filter((peer) => peer.outgoing);
  return (
    isActive(peers.filter(({ voter }) => voter)) && (outgoing.length === 0 || isActive(outgoing))
  );
}

/** The state of an election. */
export type VoteResult = 'won' | 'lost' | 'pending';

/** Counts votes; peers that have no vote in the configuration are not counted. */
export function voteResult(conf: ConfState, votes: ReadonlyMap<number, boolean>): VoteResult {
  const incoming = halfResult(conf.voters, votes);
  const outgoing = halfResult(conf.outgoing, votes);
  if (incoming === 'lost' || outgoing === 'lost') return 'lost';
  return incoming === 'won' && outgoing === 'won' ? 'won' : 'pending';
}

function halfResult(voters: readonly number[], votes: ReadonlyMap<number, boolean>): VoteResult {
  const granted = voters.filter((id) => votes.get(id) === true).length;
  const refused = voters.filter((id) => votes.get(id) === false).length;
  const needed = voters.length === 0 ? 0 : majority(voters.length);
  if (granted >= needed) return 'won';
  return voters.length - refused < needed ? 'lost' : 'pending';
}
