import { type Command, Option } from 'commander';
import { groupBy } from '../../base/group-by.ts';
import { CASES, PRESET_SCALES } from '../../cases/index.ts';
import { PD_DELAYS } from '../../cluster/shared/background-work.ts';
import { costsAtScale } from '../../cluster/shared/costs.ts';
import { PROFILES } from '../../cluster/shared/profiles.ts';
import { MAX_REPLICAS } from '../../cluster/shared/replicas.ts';
import { GlobalVariables } from '../../cluster/tidb/language.ts';
import { DEFAULTS, OWN_LEDGER_DEFAULTS, PANIC_DEFAULTS } from '../../runner/settings/defaults.ts';
import { formatDuration } from '../../runner/settings/duration.ts';
import { printed } from '../../runner/settings/replay-command.ts';
import type { Setting } from '../../runner/settings/setting.ts';
import { EVIDENCE_SETTINGS } from '../../runner/settings/setting-groups.ts';
import {
  rowOf,
  SETTING_LIST,
  SETTINGS,
  type SettingName,
  type Settings,
} from '../../runner/settings/settings.ts';

const CONFIG_HELP =
  'configuration file; flags override it (default: harness.config.yaml or .yml if it exists)';

/** Gives a command one flag for each setting of a run, and those for the configuration file. */
export function withSettings(command: Command): Command {
  for (const [name, setting] of SETTING_LIST) {
    command.addOption(settingOption(setting, () => defaultOf(name)));
  }
  return withConfig(command);
}

export function withConfig(command: Command, help = CONFIG_HELP): Command {
  return command
    .option('--config <file>', help)
    .option('--no-config', 'read no configuration file');
}

/** Gives a command that reads or writes results the flags for their folder. */
export function withOut(command: Command, keys = '"out"'): Command {
  command.addOption(settingOption(SETTINGS.out, () => defaultOf('out')));
  return withConfig(command, `configuration file; this command reads only its ${keys}`);
}

export function withYes(command: Command): Command {
  return command.option(
    '--yes',
    'do not ask before memory defects are provoked on an existing server; required without a terminal',
  );
}

/** Gives a command the flags that say where an existing TiDB shows what its statements did. */
export function withEvidence(command: Command): Command {
  for (const name of ['passwordFile', ...EVIDENCE_SETTINGS] as const)
    command.addOption(settingOption(SETTINGS[name]));
  return withYes(command);
}

export function installedVersionOption(): Option {
  return new Option(
    '--tidb-version <version>',
    'with --target=local: a version that TiUP has installed',
  );
}

/** For a command that repeats the findings of real servers. */
export function withOtherTarget(command: Command): Command {
  command.addOption(installedVersionOption());
  return withEvidence(
    command.option(
      '--target <where>',
      "repeat the findings of real servers on this TiDB (default: the run's)",
    ),
  );
}

export function withOutput(command: Command): Command {
  return command
    .option('--json', 'print the result as one JSON object')
    .option('--quiet', 'print no progress');
}

/** For a command whose default output is only the verdict, its cause and the next command. */
export function withVerbose(command: Command): Command {
  return command.option('--verbose', 'also print the statistics and the evidence');
}

export function jobsOption(
  usual: number | string = 'one per core, as far as memory allows',
): Option {
  return new Option('--jobs <n>', `number of worker processes (default: ${usual})`);
}

export function timeoutOption(usualMs: number): Option {
  const usual = formatDuration(usualMs * 1000);
  return new Option('--timeout <duration>', `wall time limit for one run (default: ${usual})`);
}

/** The flag of a setting; `otherwise` is its value when it is left out, if there is one. */
export function settingOption(setting: Setting<unknown>, otherwise = (): string => ''): Option {
  const { flag, value, help } = setting;
  // Every start has the flags of all commands, but only help reads their defaults.
  const get = (): string => (otherwise() === '' ? help : `${help} (default: ${otherwise()})`);
  return Object.defineProperty(new Option(`--${flag} ${value}`), 'description', { get });
}

/** Settings without a default value, and the words that help shows instead. */
const WITHOUT_VALUE: Partial<Record<SettingName, string>> = {
  seed: 'a new one for each run',
  tmpStorageQuotaBytes: 'no limit',
  rows: 'one for each account',
  memoryMix: 'no readers',
  serverLimitProbe: 'off',
  txnStyles: 'none',
  tableFeatures: 'none',
  nemeses: `${OWN_LEDGER_DEFAULTS.nemeses} for a simulated or local ledger, otherwise ${DEFAULTS.nemeses}`,
  quotaProbe: 'on for the ledger and generated-sql from TiDB v6.5.4 and v7.1, otherwise off',
};

/** The value of a setting that is left out, for the help text; empty if there is none. */
export function defaultOf(name: SettingName): string {
  return WITHOUT_VALUE[name] ?? usualValue(name);
}

/** A longer list of cases is shortened to "other cases". */
const CASES_NAMED = 3;

/** Made once: help asks for many defaults. */
let variables: GlobalVariables | undefined;

/**
 * The value of a setting that is left out, printed as a flag would give it. It comes from the
 * preset, the version and the cases themselves: `200; other cases: 20`. Empty if there is none.
 */
function usualValue(name: SettingName): string {
  const { preset, profile } = DEFAULTS;
  const scaleDenominator = PRESET_SCALES[preset];
  const fixed: Settings = {
    ...DEFAULTS,
    ...PANIC_DEFAULTS,
    ...PD_DELAYS,
    maxReplicas: MAX_REPLICAS,
    scaleDenominator,
  };
  if (fixed[name] !== undefined) return printed(name, fixed[name]);
  const variable = name === 'gcLifeTimeUs' ? 'tidb_gc_life_time' : rowOf(name).variable;
  if (variable === undefined) return valueByCase(name, scaleDenominator);
  variables ??= new GlobalVariables(PROFILES[profile], costsAtScale(scaleDenominator));
  const value = SETTINGS[name].scalar.parse(variables.get(variable).toLowerCase());
  return printed(name, value);
}

/** Cases have defaults of their own; that of the first case with the setting is shown unnamed. */
function valueByCase(name: SettingName, scaleDenominator: number): string {
  const values = Object.entries(CASES).flatMap(([caseName, kind]) => {
    const defaults: Settings = kind.defaults({ preset: DEFAULTS.preset, scaleDenominator });
    return defaults[name] === undefined ? [] : { caseName, value: printed(name, defaults[name]) };
  });
  const parts = [...groupBy(values, ({ value }) => value)].map(([value, cases], i) => {
    const names = cases.map(({ caseName }) => caseName).join(', ');
    return i === 0 ? value : `${cases.length > CASES_NAMED ? 'other cases' : names}: ${value}`;
  });
  return parts.join('; ');
}
