import { SECOND_US } from '../../base/time-units.ts';
import { LEDGER_PRESETS, type MemoryMix, PRESET_SCALES } from '../../cases/index.ts';
import type { Deployment } from '../../cases/shared/case-definition.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import { findNemesis } from '../../nemesis/index.ts';
import type { PlanStep } from '../../nemesis/plan/nemesis-span.ts';
import { SCHEMA_NEMESIS } from '../../nemesis/schema-changes.ts';
import type { SettingName, Settings } from '../settings/settings.ts';
import type { ServerProduct } from '../settings/target.ts';
import type { RunTimeRange } from './swarm-run-time.ts';

/**
 * Swarm testing (Groce et al., ISSTA 2012): each seed generates its own configuration, instead of
 * all seeds sharing one with everything enabled. A fault that is always on can mask a defect that
 * another would expose, so omitting features finds more.
 *
 * The configuration is a pure function of the seed. Each dimension has its own random stream, so
 * pinning one or excluding a nemesis does not change the others, and a failure can be narrowed down
 * by hand.
 */

/** Settings that a soak of one case generates. All others are the same for every seed. */
// biome-ignore format: a word list is easier to scan in rows
export const SWARM_DIMENSIONS = [
  'tidb', 'tikv', 'pd', 'nemeses', 'nemesisMode', 'preset', 'scaleDenominator',
  'accounts', 'concurrency', 'intervalUs', 'txnMode', 'verifyFrom', 'runTimeUs',
  'memQuotaBytes', 'oomAction', 'executorConcurrency', 'tmpStorage', 'tmpStorageQuotaBytes',
  'serverMemoryLimit', 'memoryMix',
] as const satisfies readonly (keyof Settings)[];

/** Settings that are never generated, with the reason. */
export const NOT_GENERATED: Readonly<Partial<Record<SettingName, string>>> = {
  seed: 'the other settings are generated from it',
  excludedNemeses: 'it restricts the generator',
  bugs: 'seeded defects only test Wavetank itself',
  target: 'all seeds run on the same servers',
  base: 'all seeds are compared with the same build',
  passwordFile: 'it only applies to real servers',
  logFiles: 'it only applies to real servers',
  tmpStoragePaths: 'it only applies to real servers',
  statusAddresses: 'it only applies to real servers',
  expectedFindings: 'it only changes the verdict',
  required: 'it only changes the verdict',
  onCancel: 'it only changes the verdict',
  rows: 'it describes a table in production',
  tidbSwitches: 'it only applies to a local cluster, where it is drawn unless it is set',
  profile: 'the other simulated versions are known to panic',
  knownPanic: 'only the user may accept a panic',
  onPanic: 'it only shortens a run that has already failed',
  serverLimitProbe: 'the search and the generated limits reach the same mechanisms',
  search: 'the full search includes the basic one',
  scripts: 'they are files on this machine',
  out: 'it is a folder on this machine',
  isolation: 'below repeatable read a healthy TiDB fails the checks of these cases',
};

/** Whether a soak of all cases generates a setting. */
export function isGenerated(name: SettingName): boolean {
  return NOT_GENERATED[name] === undefined;
}

/** Input of the generator. Plain JSON, stored with the soak so that it can resume. */
export interface Swarm {
  /** Settings that are the same for every seed. */
  readonly pins: Settings;
  /** Nemeses that may be selected. */
  readonly nemeses: readonly string[];
  /**
   * Whether long ledger seeds, and seeds on a local cluster, may get `mix`, which combines many of
   * them.
   */
  readonly allowsMix?: true;
  /** The nemeses that it then leaves out. */
  readonly notInMix?: readonly string[];
  readonly runTime: RunTimeRange;
  /** That of the case `memory` on real servers, if it differs. */
  readonly searchTime?: RunTimeRange;
  /** Product of the servers in `pins.target`. */
  readonly product?: ServerProduct;
  /** Their TiDB version, if they report one. */
  readonly version?: string;
  /** The cores of the machine on which a local soak began. */
  readonly cores?: number;
  /** Only of an application, whose seeds are those of `explore`: nothing else is generated. */
  readonly application?: Deployment;
  /** The steps of the plan, which replace the nemeses. */
  readonly faults?: readonly PlanStep[];
  /** The seed that a scenario has fixed, from which each of its runs is generated. */
  readonly fixedSeed?: string;
  /** Present in a kept scenario, whose seeds generate nothing. */
  readonly isExact?: true;
  /** Present in a scenario, whose ledger has the load and the memory settings of its preset. */
  readonly keepsPreset?: true;
  /** The version of the generator that began the soak. It is absent for version 1. */
  readonly generatorVersion?: number;
}

/** The generator version of new soaks. */
export const GENERATOR_VERSION: number = 11;

/** Half of the seeds verify on the leaders only, as tipocket does. */
const VERIFY_FROM_WEIGHTED = [
  'leader',
  'leader',
  'leader',
  'leader',
  'follower',
  'leader-and-follower',
  'stale',
  'stale',
] as const;

/**
 * The settings of one seed, with pins applied. An omitted dimension takes the preset's value.
 *
 * @param mayBreach whether memory limits are generated
 */
export function generateSettings(seed: string, swarm: Swarm, mayBreach = true): Settings {
  const generated: { -readonly [K in keyof Settings]: Settings[K] } = {};
  const stream = (label: string): Rng => new Rng(seed, `swarm/${label}`);
  generated.tidb = pick(stream('tidb'), [1, 2]);
  generated.tikv = pick(stream('tikv'), [3, 4, 5]);
  generated.pd = pick(stream('pd'), [1, 3, 3, 3]);
  // Pinned nemeses get as many PD members as they need.
  if ((swarm.pins.nemeses ?? []).some((name) => minPdMembers(name) > 1)) generated.pd = 3;
  const members = swarm.pins.pd ?? generated.pd;
  generated.nemeses = generateNemeses(
    stream,
    // Schema changes are drawn with the other dimensions of a case's table.
    swarm.nemeses.filter((name) => minPdMembers(name) <= members && name !== SCHEMA_NEMESIS.name),
  );
  generated.nemesisMode = pick(stream('nemesis-mode'), ['round-robin', 'round-robin', 'overlap']);
  generated.preset = pick(stream('preset'), ['oom', 'hot']);
  generated.txnMode = pick(stream('txn-mode'), ['pessimistic', 'pessimistic', 'optimistic']);
  generated.verifyFrom = pick(stream('verify-from'), VERIFY_FROM_WEIGHTED);
  generated.concurrency = pick(stream('concurrency'), [1, 2, 3, 5, 8, 13, 21]);
  generated.intervalUs = pick(stream('interval'), [1, 2, 5, 10, 30]) * SECOND_US;
  generated.runTimeUs = generateRunTime(stream('run-time'), swarm.runTime);
  const accounts = pick(stream('accounts'), [undefined, undefined, 2, 3, 7, 20, 60, 200]);
  if (accounts !== undefined) generated.accounts = accounts;
  const scale = pick(stream('scale'), [undefined, 16, 64, 64, 256, 1024]);
  if (scale !== undefined) generated.scaleDenominator = scale;
  const memory = mayBreach ? generateMemory(stream, generated) : {};
  return { ...generated, ...memory, ...swarm.pins, seed };
}

function minPdMembers(nemesis: string): number {
  return findNemesis(nemesis)?.leastPd ?? 1;
}

export const MEBIBYTE = 2 ** 20;
const KIBIBYTE = 2 ** 10;

/**
 * Memory settings. The global quota is large enough for a verification that cannot spill,
 * because one that is always cancelled tests nothing. Readers choose smaller session quotas.
 */
function generateMemory(
  stream: (label: string) => Rng,
  { preset = 'oom', scaleDenominator = PRESET_SCALES[preset], accounts }: Settings,
): Settings {
  const generated: { -readonly [K in keyof Settings]: Settings[K] } = {};
  const accountCount = accounts ?? LEDGER_PRESETS[preset](scaleDenominator).accounts;
  const needed = MEBIBYTE + accountCount * KIBIBYTE;
  const quota = pick(stream('mem-quota'), [undefined, undefined, 1, 1, 2, 8]);
  if (quota !== undefined) generated.memQuotaBytes = quota * needed;
  generated.oomAction = pick(stream('oom-action'), ['cancel', 'cancel', 'cancel', 'log']);
  generated.executorConcurrency = pick(stream('executor-concurrency'), [1, 1, 2, 5, 5, 16]);
  generated.tmpStorage = pick(stream('tmp-storage'), ['on', 'on', 'on', 'on', 'off']);
  const tmp = pick(stream('tmp-storage-quota'), [undefined, undefined, undefined, 1, 4, 16]);
  if (tmp !== undefined) generated.tmpStorageQuotaBytes = tmp * MEBIBYTE;
  const limit = pick(stream('server-memory-limit'), [undefined, undefined, '0', '40%', '10%']);
  if (limit !== undefined) generated.serverMemoryLimit = limit;
  const mix = generateMix(stream('memory-mix'));
  if (mix !== undefined) generated.memoryMix = mix;
  return generated;
}

/** Two seeds in three have readers. */
function generateMix(rng: Rng): MemoryMix | undefined {
  const has = rng.chance(2, 3);
  const weight = (): number => pick(rng, [0, 0, 1, 1, 3]);
  const mix = { sort: weight(), join: weight(), aggregate: weight(), distinct: weight() };
  const total = mix.sort + mix.join + mix.aggregate + mix.distinct;
  return has && total > 0 ? mix : undefined;
}

/**
 * Selects no nemesis, one, a few (about three) or many (about ten), in random order. With more than
 * that the cluster is unavailable for so long that no check sees anything. Each nemesis has its own
 * random stream, so its selection does not depend on the others.
 */
function generateNemeses(
  stream: (label: string) => Rng,
  names: readonly string[],
): readonly string[] {
  const rank = (name: string): number => stream(`nemesis-rank/${name}`).nextU32();
  const ranks = new Map(names.map((name) => [name, rank(name)]));
  const order = [...names].sort((a, b) => (ranks.get(a) ?? 0) - (ranks.get(b) ?? 0));
  const mix = pick(stream('nemesis-mix'), ['none', 'one', 'one', 'few', 'few', 'few', 'many']);
  if (mix === 'none') return [];
  const inTwelve = { one: 0, few: 1, many: 3 }[mix];
  const generated = order.filter((name) => stream(`nemesis/${name}`).chance(inTwelve, 12));
  return generated.length > 0 ? generated : order.slice(0, 1);
}

function generateRunTime(rng: Rng, { fromUs, toUs }: RunTimeRange): number {
  const seconds = Math.floor((toUs - fromUs) / SECOND_US);
  return fromUs + rng.nextInt(seconds + 1) * SECOND_US;
}

/** A uniformly random element. */
export function pick<const T>(rng: Rng, from: readonly T[]): T {
  return from[rng.nextInt(from.length)] as T;
}

/** Whether another version of the generator ran the first seeds. */
export function hasOtherGenerator({ generatorVersion }: Swarm): boolean {
  return generatorVersion !== GENERATOR_VERSION;
}
