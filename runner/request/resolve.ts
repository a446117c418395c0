import { randomBytes } from 'node:crypto';
import { existsSync, statSync } from 'node:fs';
import { dirname, resolve as resolvePath } from 'node:path';
import { UsageError } from '../../base/usage-error.ts';
import { capabilitiesOf } from '../../cases/index.ts';
import { loadExtension } from '../../extensions.ts';
import { deploymentOf, type Given } from '../run/load-definitions.ts';
import { isCodeFile } from '../settings/case-name.ts';
import type { FileSettings } from '../settings/config.ts';
import { DEFAULTS } from '../settings/defaults.ts';
import {
  type RunOptions,
  rejectForeignSettings,
  resolveOptions,
  settingsFor,
  topologyFor,
  without,
} from '../settings/options.ts';
import { findSource } from '../settings/project-path.ts';
import { FILE_LIMITS, isThere, readText } from '../settings/read-text.ts';
import { SETTINGS, type SettingName, type Settings, setAmong } from '../settings/settings.ts';
import { assertCounts, targetOf } from '../settings/target.ts';
import { isVersionOfTiup } from '../settings/tidb-version.ts';
import { isShrunkConfig } from '../store/shrunk-files.ts';
import { DEFAULT_CASE, type RunCommandFlags } from './common-flags.ts';
import { configFileOf } from './config-file.ts';
import { parseSettings, type RawFlags } from './parse-flags.ts';
import { withLength } from './run-length-flags.ts';

export interface Resolved {
  readonly options: RunOptions;
  readonly out: string;
  /** The value of `--for`, unless it has become the run time. */
  readonly wallLimitMs?: number | undefined;
  /** The value of `--for`, if it also limits what follows the workload. */
  readonly totalMs?: number;
}

/** Flags over file over defaults. Throws a `UsageError` for a request that cannot be met. */
export async function resolve(
  caseName: string | undefined,
  flags: RunCommandFlags,
  definition?: Given['definition'],
): Promise<Resolved> {
  const given = parseSettings(flags);
  const file = await readConfig(flags.config);
  const target = targetOf({ ...file.settings, ...given });
  const named = locate(caseName ?? file.case ?? DEFAULT_CASE);
  rejectForeignSettings(named, given);
  // Settings of another case do not concern this one.
  const isSameCase = file.case === undefined || locate(file.case) === named;
  if (isSameCase) {
    const place = configFileOf(flags.config);
    const placed = (name: SettingName, message: string) =>
      `${place}: ${SETTINGS[name].key.join('.')}: ${message}`;
    rejectForeignSettings(named, file.settings, placed);
  }
  const application = await deploymentOf(named, definition);
  // The hour of node kills that suits the ledger would test little of an application.
  const isForeignFile = application !== undefined && !isSameCase;
  // Nor would it leave the case `memory` much time on a real server.
  const isOwnFault = capabilitiesOf(named).searchesMemory === true && !isSameCase;
  const inFile = isForeignFile
    ? setAmong(['out'], file.settings)
    : without(file.settings, isOwnFault ? ['nemeses', 'preset'] : []);
  const settings = located({ ...settingsFor(target, inFile), ...given });
  const drawSeed = (): string => randomBytes(8).readBigUInt64LE().toString();
  const resolved = resolveOptions(named, settings, drawSeed, application);
  const limited = withLength(resolved, flags, given.runTimeUs);
  const options = await withTopology(limited.options);
  assertCounts(given, options.topology);
  const out = folderAt('--out', settings.out ?? DEFAULTS.out);
  if (flags.plan === undefined) return { ...limited, options, out };
  const text = readText('--plan', flags.plan, FILE_LIMITS.plan);
  const { readPlan } = await import('../settings/plan-file.ts');
  const plan = readPlan(flags.plan, text, topologyFor(options), options.runTimeUs, options.seed);
  return { ...limited, options: { ...options, plan }, out };
}

/** The absolute path of a file that defines a case or a nemesis; other names are unchanged. */
export function locate(name: string): string {
  if (!isCodeFile(name)) return name;
  if (isThere(name)) return resolvePath(name);
  throw new UsageError(`no file ${name}`);
}

/** Settings whose nemeses and base can be found from any folder. */
export function located(settings: Settings): Settings {
  const { nemeses, base } = settings;
  return {
    ...settings,
    ...(nemeses && { nemeses: nemeses.map(locate) }),
    ...(base !== undefined && !isVersionOfTiup(base) && { base: resolvePath(base) }),
  };
}

/** The settings of the given file, or else of the default file if it exists. */
export async function readConfig(config: string | false | undefined): Promise<FileSettings> {
  const file = configFileOf(config);
  if (file === false) return { settings: {} };
  // Schemas take a tenth of a start, and are loaded when there is a file to check.
  const { parseConfig } = await import('../settings/config.ts');
  const read = parseConfig(file, readText('--config', file));
  if (read.case === undefined || !isCodeFile(read.case) || !isShrunkConfig(file)) return read;
  return { ...read, case: findSource(read.case, dirname(file)) };
}

export type OutFlags = RawFlags & { readonly config?: string | false };

/** The folder of all runs, as every command finds it: flag, configuration, default. */
export async function outOf(flags: OutFlags): Promise<string> {
  const { out } = parseSettings(flags);
  return folderAt('--out', out ?? (await readConfig(flags.config)).settings.out ?? DEFAULTS.out);
}

/** Checks that a folder exists or can be created. */
export function folderAt(flag: string, path: string): string {
  let found = path;
  while (!existsSync(found)) found = dirname(found);
  if (statSync(found).isDirectory()) return path;
  throw new UsageError(`${flag}: ${found} is a file, expected a folder`);
}

/** The nodes that a plan can aim at, where a file says which servers there are. */
async function withTopology(options: RunOptions): Promise<RunOptions> {
  if (targetOf(options).faults !== 'external') return options;
  return (await loadExtension('serverTargets')).withNodes(options);
}
