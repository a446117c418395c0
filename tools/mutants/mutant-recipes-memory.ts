import { SECOND_US } from '../../base/time-units.ts';
import type { MemoryMix } from '../../cases/index.ts';
import type { Settings } from '../../runner/settings/settings.ts';
import { type MutantRecipe, recipesOf } from './mutant-recipe.ts';

/**
 * Recipes of defects of memory control: nothing goes wrong but that readers sort, join and
 * aggregate under quotas too small for it. A wrong answer is seen by the same query without a
 * quota; all else by the contract of a quota.
 */
const recipe = recipesOf('memory of sql');

const NOTHING: MemoryMix = { sort: 0, join: 0, aggregate: 0, distinct: 0 };
const SORTS: MemoryMix = { ...NOTHING, sort: 1 };
const JOINS: MemoryMix = { ...NOTHING, join: 1 };
const AGGREGATES: MemoryMix = { ...NOTHING, aggregate: 1 };
const EVERYTHING: MemoryMix = { sort: 1, join: 1, aggregate: 1, distinct: 1 };

/** A table of some thousand rows that hardly changes: readers have it for themselves. */
const FULL: Settings = {
  preset: 'oom',
  scaleDenominator: 64,
  accounts: 6000,
  concurrency: 1,
  tidb: 1,
  pd: 1,
  nemeses: [],
  runTimeUs: 20 * SECOND_US,
  intervalUs: SECOND_US,
  memQuotaBytes: 2 ** 20,
  executorConcurrency: 2,
};

function reading(memoryMix: MemoryMix, settings: Settings = {}): Settings {
  return { ...FULL, memoryMix, ...settings };
}

/** The same in several regions, whose answers wait for their reader. */
function readingRegions(memoryMix: MemoryMix): Settings {
  return reading(memoryMix, { scaleDenominator: 1024, accounts: 5000 });
}

/** The same on a node with a low memory limit, by readers with the default quota. */
function readingSmallNode(memoryMix: MemoryMix): Settings {
  const { memQuotaBytes: _, ...unlimited } = readingRegions(memoryMix);
  return { ...unlimited, serverMemoryLimit: String(3 * 2 ** 19) };
}

/** Readers slow down before anything else is done. */
const SLOWED_DOWN = reading(EVERYTHING, {
  accounts: 3000,
  memQuotaBytes: 2 ** 21,
  rateLimitAction: 'on',
  runTimeUs: 6 * SECOND_US,
});

/** The probe fills the node's heap several times; an alarm may repeat only after a minute. */
function fillingNode(runTimeUs = 10 * SECOND_US): Settings {
  const { memQuotaBytes: _, ...unlimited } = FULL;
  return { ...unlimited, accounts: 2000, serverLimitProbe: 'on', transfersPerSecond: 2, runTimeUs };
}

/** Transactions that write more than their quota allows. */
const LONG_WRITES: Settings = {
  nemeses: [],
  runTimeUs: 3 * SECOND_US,
  concurrency: 3,
  keyCount: 200,
  maxTxnLength: 30,
  memQuotaBytes: 256,
};

export const MEMORY_RECIPES: readonly MutantRecipe[] = [
  recipe('mem.hashAggSpill.wrongResult', reading(AGGREGATES)),
  recipe('mem.aggPartitionLost', reading(AGGREGATES)),
  recipe('mem.aggKeepsMemory', reading(AGGREGATES)),
  recipe('mem.mapGrowthNotCharged', reading(AGGREGATES)),
  recipe('mem.sortReleasesEarly', reading(SORTS)),
  recipe('mem.trackerDetached', reading(JOINS)),
  recipe('mem.spillActionLost', reading(JOINS)),
  recipe('mem.spillRequestIgnored', reading(SORTS)),
  recipe('mem.killSignalKept', reading(EVERYTHING)),
  recipe('mem.spillFileLeak', reading(AGGREGATES, { executorConcurrency: 1 })),
  recipe('mem.spillModeNeverEnds', reading(AGGREGATES, { executorConcurrency: 1 })),
  recipe('mem.sortPartitionLost', reading(SORTS)),
  recipe('mem.spill.rowContainerRace', reading(JOINS, { memQuotaBytes: 600_000 })),
  recipe('mem.cancelLoggedAsPanic', reading(EVERYTHING)),
  recipe('mem.cancelUntyped', reading(EVERYTHING)),
  recipe('mem.cancelEndsTransaction', reading(EVERYTHING)),
  recipe('mem.quotaDropsConnection', reading(EVERYTHING)),
  recipe('mem.trackerLeak', readingRegions(EVERYTHING)),
  recipe('mem.cancelNotPropagated', readingRegions(EVERYTHING)),
  recipe('mem.tmpFileKept', reading(SORTS)),
  recipe('mem.cancelTooLate', {
    ...readingRegions(SORTS),
    executorConcurrency: 1,
    tmpStorage: 'off',
  }),
  recipe('mem.writeOvershoots', LONG_WRITES, { case: 'rw-register' }),
  recipe('mem.cancelTooEarly', reading(AGGREGATES)),
  recipe('mem.spillsAgain', reading(JOINS)),
  recipe('mem.tmpQuotaIgnored', reading(EVERYTHING, { tmpStorageQuotaBytes: 2 ** 16 })),
  recipe('mem.rateLimitMasksQuota', SLOWED_DOWN),
  recipe('mem.fallbackCycle', SLOWED_DOWN),
  recipe('mem.globalKill.wrongVictim', readingSmallNode(EVERYTHING)),
  recipe('mem.globalKill.ineffective', readingSmallNode(EVERYTHING)),
  recipe('mem.logCancels', reading(EVERYTHING, { oomAction: 'log' })),
  recipe('mem.mergeJoinSpillLost', reading({ ...NOTHING, 'merge-join': 1 })),
  recipe('mem.gcTrigger.missed', fillingNode()),
  recipe('mem.gcTrigger.tooOften', fillingNode()),
  recipe('mem.alarm.missed', fillingNode(90 * SECOND_US)),
  recipe('mem.alarm.repeats', fillingNode()),
  recipe('mem.alarm.recordIncomplete', fillingNode()),
  recipe('mem.usage.killNotCounted', fillingNode()),
  recipe('mem.usage.wrongHistory', fillingNode()),
];
