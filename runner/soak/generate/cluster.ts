import { pick } from '../swarm.ts';
import type { Generated, Streams } from './draws.ts';

/**
 * What varies in a ledger that keeps the table, the load and the memory limits of its preset: the
 * nodes, the faults and the protocols of transactions.
 *
 * @param short the settings that the seed would have with a generated load
 */
export function generateCluster(stream: Streams, short: Generated): Generated {
  const { seed, runTimeUs, tidb, tikv, pd, nemeses, nemesisMode, txnMode } = short;
  return {
    ...{ seed, runTimeUs, tidb, tikv, pd, nemeses, nemesisMode, txnMode },
    asyncCommit: pick(stream('async-commit'), ['on', 'off']),
    onePhaseCommit: pick(stream('one-phase-commit'), ['on', 'off']),
  };
}
