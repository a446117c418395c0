import { LEDGER_PRESETS, type MemoryMix, PRESET_SCALES } from '../../cases/index.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import { findNemesis } from '../../nemesis/index.ts';
import { SECOND_US } from '../../runner/settings/duration.ts';
import type { SettingName, Settings } from '../../runner/settings/settings.ts';
import type { ServerVersion } from '../../runner/target/demands.ts';
import type { RunTimeRange } from './swarm-run-time.ts';

/**
 * Swarm testing (Groce et al., ISSTA 2012): instead of one configuration that has everything in it,
 * each seed draws its own. A fault that is always on can hide a defect that another would have
 * shown, so leaving things out finds more than putting everything in.
 *
 * The draw is a pure function of the seed. Each dimension has a stream of its own: to pin one, or
 * to leave a nemesis out, shifts none of the others, so a failure stays in sight while a person
 * narrows it down by hand.
 */

/** Settings that a soak of one case draws. All others are the same for all its seeds. */
// biome-ignore format: a word list is easier to scan in rows
export const SWARM_DIMENSIONS = [
  'tidb', 'tikv', 'pd', 'nemeses', 'nemesisMode', 'preset', 'scaleDenominator',
  'accounts', 'concurrency', 'intervalUs', 'txnMode', 'verifyFrom', 'runTimeUs',
  'memQuotaBytes', 'oomAction', 'executorConcurrency', 'tmpStorage', 'tmpStorageQuotaBytes',
  'serverMemoryLimit', 'memoryMix',
] as const satisfies readonly (keyof Settings)[];

/** Settings that no seed draws, with the reason. */
export const NOT_GENERATED: Readonly<Partial<Record<SettingName, string>>> = {
  seed: 'it is what the others are generated from',
  bugs: 'they are switched on to test Wavetank itself',
  target: 'all seeds run on the same servers',
  passwordFile: 'it belongs to real servers',
  onPanic: 'it only cuts a run short that has failed',
  out: 'it is a folder on this machine',
  isolation: 'below repeatable read a healthy TiDB breaks the rules of these cases',
};

/** Whether seeds of all cases draw a setting. */
export function isGenerated(name: SettingName): boolean {
  return NOT_GENERATED[name] === undefined;
}

/** Choices of a swarm. Plain JSON: a soak keeps them, so that it draws the same when resumed. */
export interface Swarm {
  /** Settings that are the same for every seed. */
  readonly pins: Settings;
  /** Nemeses that may be generated. */
  readonly nemeses: readonly string[];
  readonly runTime: RunTimeRange;
  /** Of the servers that `pins.target` names. */
  readonly product?: ServerVersion['product'];
  /** Which way of drawing it is, see `generate-run.ts`; absent in soaks of 0.1.0. */
  readonly draws?: typeof GENERATOR_VERSION;
}

/** Soaks that begin now draw the second way. */
export const GENERATOR_VERSION = 2;

/** Half of the seeds verify as tipocket does, of the leaders alone. */
const VERIFY_FROM_WEIGHTED = [
  ...(['leader', 'leader', 'leader', 'leader'] as const),
  ...(['follower', 'leader-and-follower', 'stale', 'stale'] as const),
];

/** The settings of one seed: its draw, under the pins. A dimension left out is the preset’s. */
export function generateSettings(seed: string, swarm: Swarm): Settings {
  const generated: { -readonly [K in keyof Settings]: Settings[K] } = {};
  const stream = (label: string): Rng => new Rng(seed, `swarm/${label}`);
  generated.tidb = pick(stream('tidb'), [1, 2]);
  generated.tikv = pick(stream('tikv'), [3, 4, 5]);
  generated.pd = pick(stream('pd'), [1, 3, 3, 3]);
  // Nemeses that are pinned stay, and get the members they need.
  if ((swarm.pins.nemeses ?? []).some((name) => minPdMembers(name) > 1)) generated.pd = 3;
  const members = swarm.pins.pd ?? generated.pd;
  generated.nemeses = generateNemeses(
    stream,
    swarm.nemeses.filter((name) => minPdMembers(name) <= members),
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
  return { ...generated, ...generateMemory(stream, generated, swarm.pins), ...swarm.pins, seed };
}

function minPdMembers(nemesis: string): number {
  return findNemesis(nemesis)?.leastPd ?? 1;
}

export const MEBIBYTE = 2 ** 20;
const KIBIBYTE = 2 ** 10;

/**
 * Memory control, of the version that has all of it. The quota of all is such that a verification
 * can live with it even where nothing may be spilled: one that is always denied shows nothing.
 * Readers draw smaller ones of their own.
 */
function generateMemory(
  stream: (label: string) => Rng,
  { preset = 'oom', scaleDenominator = PRESET_SCALES[preset], accounts }: Settings,
  { profile }: Settings,
): Settings {
  if (profile !== undefined && profile !== 'v8.5.0') return {};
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

/** Two seeds of three have readers. */
function generateMix(rng: Rng): MemoryMix | undefined {
  const has = rng.chance(2, 3);
  const weight = (): number => pick(rng, [0, 0, 1, 1, 3]);
  const mix = { sort: weight(), join: weight(), aggregate: weight(), distinct: weight() };
  const total = mix.sort + mix.join + mix.aggregate + mix.distinct;
  return has && total > 0 ? mix : undefined;
}

/**
 * No nemesis, one, or each by the toss of a loaded coin, in random order. Whether a nemesis is
 * among many is decided by a stream of its own name: the other nemeses have no say.
 * Of some forty nemeses a few are three and many are ten: with more at once nothing works for so
 * long that nothing can be seen to be wrong.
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

/** One of them, each as likely as the next. */
export function pick<const T>(rng: Rng, from: readonly T[]): T {
  return from[rng.nextInt(from.length)] as T;
}
