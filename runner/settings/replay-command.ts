import { resolve } from 'node:path';
import { type Flags, formatCommand } from '../../base/format-command.ts';
import { formatByteSize } from '../../base/size.ts';
import { formatMemoryMix, type MemoryMix, PRESET_SCALES } from '../../cases/index.ts';
import { defaultsFor } from './defaults.ts';
import { formatDuration } from './duration.ts';
import { refusalByTarget } from './fates.ts';
import type { NamedScenario, RunOptions } from './options.ts';
import { portable, portablePath } from './project-path.ts';
import { isOpenEnded, OPEN_ENDED_US } from './run-length.ts';
import { formatScale } from './scalar.ts';
import { NODE_COUNTS } from './setting-groups.ts';
import { SETTING_LIST, SETTINGS, type SettingName, type Settings } from './settings.ts';
import { absoluteName, targetOf } from './target.ts';

/**
 * The shell command that repeats a run in any checkout of the project: the seed, every option that
 * is not at its default, and no configuration file.
 *
 * @param planFile path of the plan, for a run whose plan was given by hand
 */
export function replayCommand(given: RunOptions, planFile: string): string {
  const options = portable(given);
  const settings: Flags<'run'> = Object.fromEntries(
    changedSettings(options).map(({ name, flag, value }) => [flag, inAnyFolder(name, value)]),
  );
  const { stopAtUs, plan, jobs } = options;
  return formatCommand('run', [options.case], {
    ...settings,
    // Beside a plan, each named nemesis would have to act, also one that shrinking has removed.
    ...(plan && { nemesis: undefined }),
    'stop-at': stopAtUs === undefined ? undefined : { us: stopAtUs },
    jobs: jobs?.toString(),
    plan: plan === undefined ? undefined : portablePath(planFile),
    'no-config': true,
  });
}

/** @param alone the options of a run with only `--scenario` */
export function namedScenario(
  name: string,
  config: string | false | undefined,
  alone: RunOptions,
): NamedScenario {
  const { seed: _, ...flags } = flagsOf(alone);
  return { name, ...(config && { config }), flags };
}

/** Like {@link replayCommand}, but a run of a scenario needs only the flags that differ from it. */
export function shortCommand(options: RunOptions, planFile: string): string {
  const { scenario, stopAtUs } = options;
  const own = flagsOf(options);
  const isNameable = scenario && Object.keys(scenario.flags).every((flag) => flag in own);
  if (!isNameable || stopAtUs !== undefined) return replayCommand(options, planFile);
  const changed = Object.entries(own).filter(([flag, value]) => scenario.flags[flag] !== value);
  const { name, config } = scenario;
  return formatCommand('run', [], { config, scenario: name, ...Object.fromEntries(changed) });
}

function flagsOf(options: RunOptions): Record<string, string> {
  return Object.fromEntries(
    shownSettings(portable(options)).map(({ flag, value }) => [flag, value]),
  );
}

/** Makes the path in a setting absolute. */
function inAnyFolder(name: SettingName, value: string): string {
  if (name === 'passwordFile') return resolve(value);
  return name === 'target' ? absoluteName(targetOf({ target: value }), resolve) : value;
}

/** The seed of a run, and every setting that is not at its default. */
export function changedSettings(options: RunOptions) {
  const defaults: Settings = {
    ...defaultsFor(options),
    scaleDenominator: PRESET_SCALES[options.preset],
    // `--stop-at` alone makes a run open-ended.
    ...(options.stopAtUs !== undefined && { runTimeUs: OPEN_ENDED_US }),
  };
  return shownSettings(options).filter(
    ({ name, value }) =>
      value !== printed(name, defaults[name]) || (name === 'profile' && options.tidbVersion),
  );
}

/** Every setting that decides a run, as flag values, in the order of the help text. */
export function shownSettings(options: RunOptions) {
  const { caseOverrides, memory, commit, background } = options;
  const target = targetOf(options);
  const { topology, versionOption } = target;
  const values: Partial<Record<SettingName, unknown>> = {
    ...options,
    ...caseOverrides,
    ...memory,
    ...commit,
    ...background,
    profile: options[versionOption],
  };
  const hasStores = options.topology?.nodes.some(({ kind }) => kind === 'tikv') ?? true;
  const hidden: readonly string[] = [
    ...(topology === 'flags' && hasStores ? [] : NODE_COUNTS),
    ...(isOpenEnded(options) ? ['runTimeUs'] : []),
  ];
  // Servers that get no faults still show that they have none.
  const set = SETTING_LIST.filter(
    ([name, { group }]) =>
      values[name] !== undefined &&
      !hidden.includes(name) &&
      (group === 'faults' || refusalByTarget(target, name) === undefined),
  );
  return set.map(([name, { flag }]) => ({ name, flag, value: printed(name, values[name]) }));
}

/** Formats a setting as the value of its flag. */
export function printed(name: SettingName, value: unknown): string {
  if (value === undefined) return '';
  // A comma would split a signature, and its punctuation is not compared.
  if (name === 'expectedFindings' && Array.isArray(value))
    return value.map((signature: string) => signature.replaceAll(',', ' ')).join();
  if (name === 'scaleDenominator') return formatScale(Number(value));
  if (name === 'memoryMix') return formatMemoryMix(value as MemoryMix);
  if (name.endsWith('Us')) return formatDuration(Number(value));
  if (name.endsWith('Bytes')) return formatByteSize(Number(value));
  if (!Array.isArray(value)) return String(value);
  const isNone = value.length === 0 && SETTINGS[name].scalar.parse('none') !== undefined;
  return isNone ? 'none' : value.join(',');
}
