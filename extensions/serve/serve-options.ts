import type { Command } from 'commander';
import { AUTH_PLUGINS } from '../../cluster/wire/auth.ts';
import type { CommandOptions } from '../../commands/extension-points.ts';
import { defaultOf, settingOption } from '../../commands/flags/setting-options.ts';
import type { RawFlags, Texts } from '../../runner/request/parse-flags.ts';
import { formatDuration } from '../../runner/settings/duration.ts';
import { formatScale } from '../../runner/settings/scalar.ts';
import { CASE_SETTINGS } from '../../runner/settings/setting-groups.ts';
import { SETTINGS, type SettingName } from '../../runner/settings/settings.ts';
import { HURRY_US } from './hurry.ts';

export type ServeFlags = RawFlags &
  Texts<'port' | 'pdPort' | 'auth' | 'hurry' | 'at' | 'plan' | 'tidbConfig'> & {
    readonly host: string;
    readonly user: string;
    readonly password: string;
    readonly log?: true;
  };

/** Defaults of these flags, and of the settings whose defaults differ from `run`. */
export const SERVE_DEFAULTS = {
  port: 4000,
  host: '127.0.0.1',
  user: 'root',
  password: '',
  plugin: AUTH_PLUGINS[0],
  tidb: 1,
  scaleDenominator: 1,
} as const;

/** A run that flags describe, for `--at`, has the defaults of `wavetank run`. */
const asForRun = (name: SettingName): string => `; with --at: ${defaultOf(name)}`;

/** Settings of a run that make sense for a cluster without a case. */
const SHARED: readonly (readonly [name: SettingName, otherwise?: string])[] = [
  ['seed', 'a new one each time'],
  ['profile'],
  ['scaleDenominator', formatScale(SERVE_DEFAULTS.scaleDenominator) + asForRun('scaleDenominator')],
  ['tidb', SERVE_DEFAULTS.tidb + asForRun('tidb')],
  ['tikv'],
  ['pd'],
  ['bugs'],
  ['nemeses', `none${asForRun('nemeses')}`],
  ['nemesisMode'],
  ['runTimeUs'],
  ['out'],
];

/** Settings of a case, for the run that `--at` opens. */
const RUN_SETTINGS: readonly SettingName[] = ['preset', ...CASE_SETTINGS];

export function declareCommand(command: Command): Command {
  const { port, host, user } = SERVE_DEFAULTS;
  command
    .description(
      'serve a simulated cluster, live or from a past run, to MySQL clients until Ctrl-C',
    )
    .option('--port <n>', `port for clients; 0: any free port (default: ${port})`)
    .option('--pd-port <n>', 'port for PD’s HTTP API; 0: any free port (default: closed)')
    .option('--host <address>', 'address to listen on', host)
    .option('--user <name>', 'name of the only account', user)
    .option('--password <text>', 'its password', SERVE_DEFAULTS.password)
    .option('--auth <plugin>', `${AUTH_PLUGINS.join(' or ')} (default: ${SERVE_DEFAULTS.plugin})`)
    .option(
      '--hurry <duration>',
      `virtual time that a request may fast-forward (default: ${formatDuration(HURRY_US)})`,
    )
    .option('--plan <file>', 'plan file with faults, counted from the start')
    .option('--at <time>', 'open the cluster of a run at this virtual time, such as last@failure')
    .option('--tidb-config <file>', 'a tidb.toml; only its memory settings are used')
    .option('--log', 'print the logs of the nodes on standard error');
  for (const [name, otherwise] of SHARED) {
    command.addOption(settingOption(SETTINGS[name], () => otherwise ?? defaultOf(name)));
  }
  for (const name of RUN_SETTINGS) {
    const setting = SETTINGS[name];
    const help = `only with --at: ${setting.help}`;
    command.addOption(settingOption({ ...setting, help }, () => defaultOf(name)));
  }
  return command;
}

/** Flags that apply only to the run of `--at`. */
export const RUN_FLAGS = RUN_SETTINGS.map((name) => SETTINGS[name].flag);

export const HELP_PAGE: CommandOptions['HELP_PAGE'] = {
  common: ['at', 'port', 'tidb-version', 'nemesis', 'tidb-config', 'log'],
  examples: [
    'serve',
    'serve --at last@failure',
    'serve --at 20261121T101500Z-7@0:12:30.250',
    'serve --at 90s --seed 7 --preset hot',
  ],
  notes: [
    '--at repeats a run up to that time. Its faults stay active, and its clients pause with ' +
      'their transactions open. Virtual time then passes only while a statement runs.',
  ],
};
