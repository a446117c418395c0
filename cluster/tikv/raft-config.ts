import { DEFAULT_RAFT_CONFIG, type RaftConfig } from '../raft/index.ts';
import { type Bugs, NO_BUGS } from '../shared/bugs.ts';
import { fires } from '../shared/fault-points.ts';
import { type Process, Rng } from '../sim/index.ts';

/** A tick of Raft, µs. Source: TiKV `raft-base-tick-interval`, 1 s. */
export const TICK_US = 1_000_000;

interface StoreState {
  readonly process: Process;
  readonly bugs: Bugs;
  /** The peers of an earlier incarnation have been restored. */
  readonly started: boolean;
}

/**
 * The Raft configuration of one peer, with TiKV's values. A restored peer rejects votes for an
 * election timeout, because it may have granted a lease before the restart.
 */
export function raftConfig(store: StoreState, peer: number, region: number): RaftConfig {
  const { process, bugs } = store;
  const rng = new Rng(process.world.seed, `raft/${peer}/${process.incarnation}`);
  const restarted = process.incarnation > 1 && !store.started;
  return {
    ...DEFAULT_RAFT_CONFIG,
    id: peer,
    name: `the peer of region ${region} on ${process.name}`,
    random: (bound) => rng.nextInt(bound),
    isTinyAppend: () => fires(process.world, 'raft.tiny-append'),
    voteRefusalTicks: restarted ? DEFAULT_RAFT_CONFIG.electionTicks : 0,
    bugs: bugs === NO_BUGS ? NO_BUGS : { has: (name) => bugs.has(`raft.${name}`) },
  };
}
