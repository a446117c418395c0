import { SECOND_US } from '../../base/time-units.ts';
import {
  calm,
  fault,
  faults,
  hot,
  type MutantRecipe,
  recipesOf,
  spread,
  unpaced,
} from './mutant-recipe.ts';

/**
 * Recipes for Raft defects. Most remove the store that leads the ledger's region (tikv-1 with these
 * seeds) and check how the other two react. The runs are long but mostly idle, because an election
 * takes 10 to 20 s.
 */
const recipe = recipesOf('raft and regions');

const MS = 1000;

/** These defects need little load. */
const FEW = { accounts: 50, concurrency: 3 } as const;

/** The leader is partitioned from the other stores, but not from its clients. */
function isolateLeader(from: number, until: number) {
  return fault('bridge', 'pd-0', [from, until], { side: 'tikv-0,tikv-2' });
}

/** One follower is missing the last second of the log when the leader is killed. */
const LAGGING_FOLLOWER = [
  fault('partition', 'tikv-2', [1, 2.02], { direction: 'both' }),
  fault('kill', 'tikv-1', [2, 29]),
];

/** Messages are so slow that both remaining stores campaign in the same term. */
const RIVAL_CANDIDATES = [
  fault('kill', 'tikv-1', [1, 25]),
  ...faults('delay', ['tikv-0', 'tikv-2'], [1, 25], {
    latencyUs: 1500 * MS,
    jitterUs: 1500 * MS,
    correlation: 0,
  }),
];

/** Defects that violate an invariant within the first second, without any fault. */
const DETECTED_WITHOUT_FAULTS = [
  'raft.ack-before-persist',
  'raft.vote-not-persisted-before-reply',
  'raft.leader-counts-itself-before-persist',
  'raft.pre-vote-bumps-term',
] as const;

/** PD moves a region to other stores, several voters at a time. */
const MOVING = [
  fault('scheduler', 'pd', [0.5, 20], { scheduler: 'shuffle-region-scheduler' }),
  ...[1, 4, 7, 10].map((from) =>
    fault('region_operation', 'pd', [from, from + 2], { operation: 'move-region', pick: from }),
  ),
];

/** The leader is killed under load, and its successor is slow to persist its first entry. */
const SLOW_START = [
  fault('kill', 'tikv-1', [2, 36]),
  ...faults('slow_disk', ['tikv-0', 'tikv-2'], [2.1, 36], { factor: 3000 }),
];

/** Messages of the leader arrive twice and out of order. */
const STALE = [
  ...faults('duplicate', ['tikv-1'], [0.5, 3], { percent: 50, correlation: 0 }),
  ...faults('reorder', ['tikv-1'], [0.5, 3], { percent: 50, correlation: 0 }),
];

/**
 * The leader transfer message is delayed, and a partition then hides the new term from the old
 * leader.
 */
const LEADER_TRANSFER = [
  fault('delay', 'tikv-1', [0.98, 5], { latencyUs: 600 * MS, jitterUs: 0, correlation: 0 }),
  fault('scheduler', 'pd', [1, 2], { scheduler: 'shuffle-leader-scheduler' }),
  isolateLeader(1.55, 5),
];

/**
 * Regions merge and change leaders under load, with delayed messages between stores, so that writes
 * are in flight whenever a merge starts.
 */
const MERGING = [
  ...faults('delay', ['tikv-0', 'tikv-1', 'tikv-2'], [0.5, 7], {
    latencyUs: 5 * MS,
    jitterUs: 5 * MS,
    correlation: 0,
  }),
  fault('scheduler', 'pd', [0.6, 7], { scheduler: 'random-merge-scheduler' }),
  fault('scheduler', 'pd', [2, 7.5], { scheduler: 'shuffle-leader-scheduler' }),
];

/**
 * A partitioned leader keeps appending entries that are never replicated. The others elect a leader
 * and transfer leadership once more before the partition heals.
 */
const DIVERGED = [
  isolateLeader(1, 32),
  fault('scheduler', 'pd', [12, 34], { scheduler: 'shuffle-leader-scheduler' }),
];

export const RAFT_RECIPES: readonly MutantRecipe[] = [
  ...DETECTED_WITHOUT_FAULTS.map((bug) => recipe(bug, hot(1, FEW), { seeds: ['1'] })),
  recipe('raft.apply-before-persist', hot(2, FEW), {
    faults: faults('slow_disk', ['tikv-0', 'tikv-2'], [0.2, 1.5], { factor: 100 }),
  }),
  recipe('raft.single-step-joint', hot(20, { ...FEW, tikv: 5, transfersPerSecond: 20 }), {
    faults: MOVING,
    seeds: ['1', '2', '3'],
  }),
  recipe('raft.vote-twice-per-term', hot(26, FEW), { faults: RIVAL_CANDIDATES }),
  recipe('raft.vote-ignores-log', hot(30, FEW), { faults: LAGGING_FOLLOWER }),
  recipe('raft.stale-append-truncates-committed', hot(4, { ...FEW, concurrency: 4 }), {
    faults: STALE,
  }),
  recipe('raft.read-index-without-quorum', calm(26), { faults: [isolateLeader(1, 25)] }),
  recipe('raft.leaseWallClock', calm(26), {
    faults: [
      fault('skew', 'tikv-1', [0.5, 25], { offsetUs: -20 * SECOND_US }),
      isolateLeader(1, 25),
    ],
  }),
  recipe(
    'raft.leaseSurvivesTransfer',
    calm(6, { scaleDenominator: 128, concurrency: 60, intervalUs: 2 * SECOND_US }),
    { faults: LEADER_TRANSFER, seeds: ['1', '2', '16', '17', '18', '19'] },
  ),
  recipe('raft.applySkipsEpochCheck', spread(8, { concurrency: 8, intervalUs: 3 * SECOND_US }), {
    faults: MERGING,
    seeds: ['1', '2', '3'],
  }),
  recipe('raft.followerSkipsWrite', hot(0.3, FEW)),
  recipe('raft.new-leader-reads-before-own-term-commit', hot(37), { faults: SLOW_START }),
  recipe('raft.skip-log-matching-check', calm(36, { concurrency: 200 }), {
    faults: DIVERGED,
    seeds: ['1', '2', '3'],
  }),
  recipe('split.keepsItsKeys', unpaced(2), { case: 'bank' }),
  recipe('split.losesConfVer', unpaced(2), { case: 'bank' }),
];
