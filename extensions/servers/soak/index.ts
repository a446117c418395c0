/**
 * This folder adapts a soak to real servers. Before the first seed, `restrict-swarm.ts` finds out
 * which faults the servers support. `generate-on-target.ts` then adapts the generated settings of
 * each seed to the servers. For a cluster that Wavetank starts, `local-cluster.ts` and
 * `local-load.ts` also choose its settings and its load.
 */

export { undoLeftovers } from '../start/existing/undo-journal.ts';
export { onTarget } from './generate-on-target.ts';
export { programsOf } from './programs.ts';
export { supportedByServers } from './restrict-swarm.ts';
