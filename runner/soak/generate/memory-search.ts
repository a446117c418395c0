import { SECOND_US } from '../../../base/time-units.ts';
import { logUniform } from '../../../nemesis/plan/round.ts';
import { pick } from '../swarm.ts';
import type { Generated, Streams } from './draws.ts';

/** Statements before the heal; one more follows it. Each is executed six to twelve times. */
const STATEMENTS = { least: 3, most: 6 };

/** One seed in this many keeps its nemeses. A fault excuses errors, hangs and lost connections. */
const FAULTS_ONE_IN = 3;

/**
 * The settings of the case `memory` that differ from those of other cases. It varies most memory
 * settings itself, and would take one that is generated here for pinned.
 */
export function generateMemorySearch(
  stream: Streams,
  { runTimeUs = SECOND_US, tmpStorage, oomAction }: Generated,
): Generated {
  const statements = logUniform(stream('statements'), STATEMENTS.least, STATEMENTS.most);
  return {
    ...(!stream('search-faults').chance(1, FAULTS_ONE_IN) && { nemeses: [] }),
    transfersPerSecond: Number(((statements * SECOND_US) / runTimeUs).toPrecision(2)),
    // A time limit is checked every 100 ms, so it needs the slow rows of a small scale.
    scaleDenominator: pick(stream('search-scale'), [16, 64, 128]),
    memQuotaBytes: undefined,
    serverMemoryLimit: undefined,
    executorConcurrency: undefined,
    rateLimitAction: undefined,
    // A short run does not reach the rounds in which the case changes these two.
    tmpStorageQuotaBytes: stream('search-storage').chance(1, 4)
      ? logUniform(stream('search-storage-quota'), 2 ** 10, 2 ** 15)
      : undefined,
    tmpStorage: stream('search-spill').chance(1, 2) ? tmpStorage : undefined,
    oomAction: stream('search-action').chance(1, 2) ? oomAction : undefined,
  };
}
