import { cached } from '../../../base/cached.ts';
import type { InvariantId } from '../../../rules/catalogue/index.ts';
import type { RaftMessage } from '../../raft/index.ts';
import type { ObservedPeer } from '../../tikv/index.ts';
import type { Assertions } from '../assertions.ts';
import type { Facts } from '../facts.ts';

type Blame = (peer: ObservedPeer, invariant: InvariantId, what: string, facts: Facts) => void;

/** Checks elections against the votes that have really left their stores, across restarts. */
export class ElectionRules {
  /** The candidate that each peer has voted for, by term. */
  private readonly votes = new Map<number, Map<number, number>>();

  constructor(
    private readonly rules: Assertions,
    private readonly blame: Blame,
  ) {}

  /** A peer has sent its vote to a candidate. */
  granted(peer: ObservedPeer, term: number, candidate: number): void {
    const votes = cached(this.votes, peer.id, () => new Map<number, number>());
    this.rules.examined['raft.vote']++;
    const earlier = votes.get(term) ?? candidate;
    votes.set(term, candidate);
    if (earlier === candidate) return;
    this.blame(peer, 'raft.vote', `voted twice in term ${term}`, {
      expected: `one vote in term ${term}, for peer ${earlier}`,
      observed: `a second vote, for peer ${candidate}`,
    });
  }

  /** A peer has sent a request for a vote or a pre-vote. */
  campaigned(peer: ObservedPeer, { kind, term, commit }: RaftMessage<unknown>): void {
    const { id, raft } = peer;
    if (kind === 'vote') this.granted(peer, term, id);
    // It may have given up while the request waited for the disk.
    if (raft.role !== (kind === 'vote' ? 'candidate' : 'pre-candidate')) return;
    this.rules.examined['raft.members']++;
    for (let index = raft.applied + 1; index <= commit; index++) {
      if (raft.log.at(index)?.kind !== 'conf-change') continue;
      this.blame(peer, 'raft.members', 'campaigned with a stale configuration', {
        expected: `the committed membership change at index ${index} is applied first`,
        observed: `a campaign at applied index ${raft.applied}`,
      });
    }
    if (raft.conf.voters.includes(id) || raft.conf.outgoing.includes(id)) return;
    this.blame(peer, 'raft.members', 'campaigned although it is not a voter', {
      expected: 'only a voter campaigns',
      observed: `a ${kind} request for term ${term}`,
    });
  }

  /** A vote has made a peer the leader. */
  won(peer: ObservedPeer): void {
    const { id, raft } = peer;
    const { term, conf } = raft;
    for (const half of [conf.voters, conf.outgoing]) {
      const votes = half.filter((voter) => this.votes.get(voter)?.get(term) === id).length;
      if (half.length === 0 || votes * 2 > half.length) continue;
      const won = `became leader in term ${term} with the votes of ${votes} of ${half.length} voters`;
      this.blame(peer, 'raft.vote', won, {
        expected: `the votes of a majority of the peers [${half}]`,
        observed: `${votes} of them had voted for it in term ${term}`,
      });
    }
  }
}
