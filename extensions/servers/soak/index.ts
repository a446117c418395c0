/**
 * A soak on real servers. Before the first seed, `restrict-swarm.ts` finds out which faults the
 * servers support. `generate-on-target.ts` then adapts the generated settings of each seed to them,
 * with `local-cluster.ts` and `local-load.ts` for a cluster that Wavetank starts.
 */

export { undoLeftovers } from '../start/existing/undo-journal.ts';
export { onTarget } from './generate-on-target.ts';
export { supportedByServers } from './restrict-swarm.ts';
