import { formatCommand } from '../../base/format-command.ts';
import { UsageError } from '../../base/usage-error.ts';
import {
  camelCased,
  parseFlag,
  parseJobs,
  parseSettings,
  wallMs,
} from '../../runner/request/parse-flags.ts';
import { folderAt, outOf } from '../../runner/request/resolve.ts';
import { rejectTooManyJobs } from '../../runner/run/resources.ts';
import { DEFAULTS } from '../../runner/settings/defaults.ts';
import { MAX_UNKNOWN } from '../../runner/settings/scalar.ts';
import { SETTING_LIST } from '../../runner/settings/settings.ts';
import { oneNamed } from '../../runner/settings/suggest.ts';
import { tableBytesOf } from '../../runner/soak/execution/batches.ts';
import { fromProject } from '../../runner/soak/folder/plan-files.ts';
import { SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import type { SoakPlan } from '../../runner/soak/folder/soak-record.ts';
import {
  rangesOf,
  SEED_RANGE,
  SHARD,
  type Shard,
  seedsOf,
} from '../../runner/soak/folder/soak-seeds.ts';
import { plansOf } from '../../runner/soak/scenarios/planned.ts';
import { plannedSeeds } from '../../runner/soak/state/soak-state.ts';
import { REDIS_ADDRESS } from '../flags/redis-address.ts';
import {
  assertSamePlan,
  assertSameSeeds,
  assertSameSubject,
  assertSeedsLeft,
  digestsOfPlan,
  isFinished,
  setAside,
} from './continue-soak.ts';
import { buildVariable, firstNewSeed, repeatCommand, retryNotice } from './new-seeds.ts';
import { NEMESIS_NAMES } from './plan-seeds.ts';
import { planSoak } from './plan-soak.ts';
import type { SoakFlags } from './soak-options.ts';

export interface ResolvedSoak {
  readonly folder: SoakFolder;
  /** Those that must have a result. */
  readonly seeds: readonly string[];
  /** The seeds as given on the command line. */
  readonly range: string;
  /** The value of `--jobs`; by default, the target of each seed decides. */
  readonly jobs: number | undefined;
  /** Redis URL, if remote workers run the seeds. */
  readonly queue: string | undefined;
  /** The value of `--timeout`, in ms. */
  readonly timeoutMs: number | undefined;
  readonly forMs: number | undefined;
  /** Percentage of inconclusive seeds that is tolerated. */
  readonly maxUnknown: number | undefined;
  readonly out: string;
  /** The command that repeats a soak whose seeds the user has not given. */
  readonly repeat?: string;
}

/** Finds or creates the folder of a soak. Throws a `UsageError` before anything is written. */
export async function resolveSoak(
  caseName: string | undefined,
  flags: SoakFlags,
  say: (text: string) => void = () => {},
): Promise<ResolvedSoak> {
  const jobs = parseJobs(flags);
  const queue = parseFlag('queue', REDIS_ADDRESS, flags.queue);
  if (queue !== undefined && flags.jobs !== undefined) {
    throw new UsageError(
      `--jobs does not work with --queue: pass it to each ${formatCommand('worker')}`,
    );
  }
  const timeoutMs = wallMs('timeout', flags.timeout);
  const forMs = wallMs('for', flags.for);
  const maxUnknown = parseFlag('max-unknown', MAX_UNKNOWN, flags.maxUnknown);
  const given = parseFlag('seeds', SEED_RANGE, flags.seeds);
  const part = parseFlag('shard', SHARD, flags.shard);
  const place =
    flags.resume === undefined
      ? await fromFlags(caseName, flags, part, say)
      : await resumed(flags.resume, caseName, flags);
  const { folder } = place;
  const range = flags.seeds ?? folder.record.seeds;
  const { plan, shard } = folder.record;
  const seeds = plan.scenarios
    ? plannedSeeds(folder)
    : seedsOf(part ?? shard, given ?? SEED_RANGE.parse(range) ?? []);
  if (flags.resume !== undefined) assertSeedsLeft(folder, seeds);
  return { ...place, seeds, range, jobs, queue, timeoutMs, forMs, maxUnknown };
}

type Place = Pick<ResolvedSoak, 'folder' | 'out' | 'repeat'>;

/** A new soak. If `--folder` has the same one, that is continued, or repeated if it is finished. */
async function fromFlags(
  caseName: string | undefined,
  flags: SoakFlags,
  shard: Shard | undefined,
  say: (text: string) => void,
): Promise<Place> {
  const { folder: path } = flags;
  if (path !== undefined) folderAt('--folder', path);
  const earlier = path !== undefined && SoakFolder.isOne(path) ? SoakFolder.open(path) : undefined;
  const unfinished = earlier && !isFinished(earlier) ? earlier : undefined;
  // A soak keeps the seeds that it has drawn, but the next build of CI must not repeat a finished one.
  const continued = buildVariable() === undefined ? earlier : unfinished;
  const drawn = continued && rangesOf(continued.record.seeds)?.[0]?.[0];
  const first = drawn ?? BigInt(firstNewSeed(shard !== undefined));
  const { plan: absolute, seeds, out } = await planSoak(caseName, flags, say, first);
  assertRoomForJobs(absolute, flags);
  const plan = fromProject(absolute, process.cwd());
  if (earlier !== undefined) {
    assertSamePlan(earlier, plan);
    const mayDiffer = unfinished === undefined && flags.seeds === undefined;
    assertSameSeeds(earlier, mayDiffer ? earlier.record.seeds : seeds, shard);
    await assertSameSubject(earlier);
    if (earlier === unfinished) return { folder: earlier, out };
    say(`the earlier attempt is now in ${setAside(earlier, out)}`);
  }
  const digests = await digestsOfPlan(absolute);
  const folder = SoakFolder.create(out, path, plan, seeds, {
    shard,
    digests,
    isNight: flags.night,
  });
  if (flags.seeds !== undefined) return { folder, out };
  const notice = retryNotice();
  if (notice !== undefined) say(notice);
  return { folder, out, repeat: repeatCommand(caseName, flags, seeds) };
}

/** A soak to resume; its settings come from its record. */
async function resumed(
  soak: string,
  caseName: string | undefined,
  flags: SoakFlags,
): Promise<Place> {
  const settings = SETTING_LIST.map(([, { flag }]) => flag).filter((flag) => flag !== 'out');
  const fixed = [...settings, 'config', 'scenario', 'plan', 'check-determinism', 'folder'];
  const extra = fixed.find((flag) => flags[camelCased(flag)] !== undefined);
  if (extra !== undefined || caseName !== undefined) {
    const excess = extra === undefined ? `case ${caseName}` : `--${extra}`;
    throw new UsageError(`--resume takes its settings from the soak: leave out ${excess}`);
  }
  const { out } = parseSettings(flags);
  // Given a folder, the configuration file is not read, so a broken one does not matter.
  const folder = SoakFolder.find(SoakFolder.isOne(soak) ? '' : await outOf(flags), soak);
  const { plan } = folder.record;
  const divided = (['seeds', 'shard'] as const).find((flag) => flags[flag] !== undefined);
  if (plan.scenarios && divided !== undefined)
    throw new UsageError(
      `--resume takes the seeds of its scenarios from the soak: leave out --${divided}`,
    );
  for (const name of new Set(plansOf(plan).flatMap(({ swarm }) => swarm.nemeses)))
    oneNamed('nemesis', name, NEMESIS_NAMES);
  await assertSameSubject(folder);
  assertRoomForJobs(folder.plan, flags);
  return { folder, out: out ?? folder.store() ?? DEFAULTS.out };
}

/** A run cannot end early while it loads its table. */
function assertRoomForJobs(plan: SoakPlan, flags: SoakFlags): void {
  rejectTooManyJobs(parseJobs(flags), Math.max(...plansOf(plan).map(tableBytesOf)));
}
