/** Only a repetition clears a failure: the same seed, with the same settings, run to its end. */
import { cached } from '../../base/cached.ts';
import type { HarmSummary } from '../model/failure-group.ts';
import type { IndexedRun, IndexedSoak } from '../model/store-index.ts';
import { SeedSet } from './seed-set.ts';

type Result = IndexedRun | IndexedSoak;

interface SeedsOfSoak {
  readonly passed: SeedSet;
  readonly failed: SeedSet;
  /** The seeds and the settings of each combination; absent without scenarios. */
  readonly combinations: readonly (readonly [SeedSet, string | undefined])[] | undefined;
}

const SEEDS = new WeakMap<IndexedSoak, SeedsOfSoak>();

function seedsOf(soak: IndexedSoak): SeedsOfSoak {
  return cached(SEEDS, soak, () => ({
    passed: new SeedSet(soak.passedSeeds),
    failed: new SeedSet(soak.failedSeeds),
    combinations: soak.scenarios?.flatMap(({ combinations }) =>
      combinations.map(({ range, settings }) => [new SeedSet(range), settings] as const),
    ),
  }));
}

/**
 * Whether a later soak of the same night stands for an earlier one. It has the same plan, has got at
 * least as far, and hides no failure. A merged soak supersedes its shards in this way.
 */
export function supersedes(later: IndexedSoak, soak: IndexedSoak): boolean {
  const { planDigest, shard } = later;
  if (planDigest === undefined || planDigest !== soak.planDigest) return false;
  if (shard !== undefined && shard !== soak.shard) return false;
  if (later.verdict === 'unknown' && (soak.verdict === 'invalid' || shard !== soak.shard))
    return false;
  const done = finishedSeeds(later);
  if (finishedSeeds(soak).some((seeds, at) => seeds > (done[at] ?? 0))) return false;
  const { passed, failed } = seedsOf(later);
  const hasSameHarms = soak.harms.every((harm) => later.harms.some((one) => includes(one, harm)));
  // A seed that has failed again is not hidden, unless the later soak says less about it.
  const saysAsMuch = hasSameHarms && (soak.verdict !== 'invalid' || later.verdict === 'invalid');
  if (soak.failedSeeds === undefined) return saysAsMuch;
  for (const seed of seedsOf(soak).failed)
    if (!passed.has(seed) && !(saysAsMuch && failed.has(seed))) return false;
  return true;
}

function includes(later: HarmSummary, { harm, isExpected }: HarmSummary): boolean {
  return later.harm === harm && later.isExpected === isExpected;
}

/** Of each combination, or of the whole soak if it has none. */
function finishedSeeds({ scenarios, outcomes }: IndexedSoak): number[] {
  const each = scenarios?.flatMap(({ combinations }) => combinations.map(({ seeds }) => seeds));
  return each ?? [outcomes.reduce((sum, [, seeds]) => sum + seeds, 0)];
}

/** A harm with only the seeds that have not passed in a later result; undefined if all have. */
export function uncleared(
  harm: HarmSummary,
  result: Result,
  later: readonly Result[],
): HarmSummary | undefined {
  const { seed, seeds = seed === undefined ? [] : [seed] } = harm;
  // A harm names only its first seeds.
  const isWhole = seeds.length >= harm.count || !('seeds' in result);
  const failed = isWhole ? seeds : [...seedsOf(result).failed];
  const open = failed.filter((each) => !later.some((one) => repeats(one, result, each)));
  const [first] = open;
  if (first === undefined) return failed.length === 0 ? harm : undefined;
  if (!isWhole || open.length === seeds.length) return harm;
  // The sentence of a harm is about its first seed.
  const cause = first === seed ? harm.cause : '';
  return { ...harm, cause, seed: first, seeds: open, count: open.length };
}

function repeats(later: Result, result: Result, seed: string): boolean {
  const settings = settingsOf(result, seed);
  if (settings === undefined || settings !== settingsOf(later, seed)) return false;
  if ('seeds' in later) return seedsOf(later).passed.has(seed);
  // A run that was stopped can still repeat a run that had failed by that time.
  const needed = 'seeds' in result ? undefined : result.endedEarlyAtSeconds;
  const { endedEarlyAtSeconds: reached } = later;
  const isLongEnough = reached === undefined || (needed !== undefined && reached >= needed);
  return later.seed === seed && later.verdict === 'valid' && isLongEnough;
}

function settingsOf(result: Result, seed: string): string | undefined {
  const combinations = 'seeds' in result ? seedsOf(result).combinations : undefined;
  return combinations ? combinations.find(([seeds]) => seeds.has(seed))?.[1] : result.settings;
}
