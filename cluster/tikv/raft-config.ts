import { DEFAULT_RAFT_CONFIG, type RaftConfig } from '../raft/index.ts';
import { type Bugs, NO_BUGS } from '../shared/bugs.ts';
import { type Process, Rng } from '../sim/index.ts';

/** A tick of Raft, µs. Source: TiKV `raft-base-tick-interval`, 1 s. */
export const TICK_US = 1_000_000;

interface Home {
  readonly process: Process;
  readonly bugs: Bugs;
  /** Peers of an earlier incarnation have been brought back. */
  readonly started: boolean;
}

/**
 * How Raft behaves for one peer: TiKV's values. A peer that was there before this incarnation
 * refuses votes for an election timeout, because it may have promised a lease it has forgotten.
 */
export function raftConfig(home: Home, peer: number, region: number): RaftConfig {
  const { process, bugs } = home;
  const rng = new Rng(process.world.seed, `raft/${peer}/${process.incarnation}`);
  const restarted = process.incarnation > 1 && !home.started;
  return {
    ...DEFAULT_RAFT_CONFIG,
    id: peer,
    name: `the peer of region ${region} on ${process.name}`,
    random: (bound) => rng.nextInt(bound),
    voteRefusalTicks: restarted ? DEFAULT_RAFT_CONFIG.electionTicks : 0,
    bugs: bugs === NO_BUGS ? NO_BUGS : { has: (name) => bugs.has(`raft.${name}`) },
  };
}
