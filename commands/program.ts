import { Command, Option } from 'commander';
import { UsageError } from '../base/usage-error.ts';
import { BISECTIONS } from '../reports/bug-report/bisect-commands.ts';
import { withRunLength } from '../runner/request/run-length-flags.ts';
import { splitList } from '../runner/settings/settings.ts';
import { wavetankVersion } from '../runner/store/version.ts';
import { withCheckOptions } from './check/check-options.ts';
import { EXTENSION_COMMANDS, type LoadedOptions } from './extension-commands.ts';
import {
  withOtherTarget,
  withOut,
  withOutput,
  withSettings,
  withVerbose,
  withYes,
} from './flags/setting-options.ts';
import { withHelp } from './help/help.ts';
import { withInitOptions } from './init/init-options.ts';
import { withReportOptions } from './report/report-options.ts';
import { withReproduceOptions } from './reproduce/reproduce-options.ts';
import { withShrinkOptions } from './shrink/shrink-options.ts';
import { withSoakOptions } from './soak/soak-options.ts';
import { withWorkerOptions } from './worker/worker-options.ts';

/**
 * The commands and flags; every flag that sets something comes from the table of settings.
 *
 * @param act is called with the command's name, its arguments, its flags, and the program
 * @param isFullHelp whether help shows every command and flag
 * @param loaded the options of extensions; any other command of theirs is known only by its name
 */
export function buildProgram(
  act: (command: string, ...given: never[]) => unknown,
  isFullHelp = false,
  loaded: LoadedOptions = new Map(),
): Command {
  const program = new Command('wavetank')
    .version(wavetankVersion(), '-V, --version', 'print the version')
    .helpCommand(false)
    .showSuggestionAfterError(true)
    .configureOutput({ outputError: () => {} })
    .exitOverride();
  const add = (usage: string): Command => program.command(usage);
  // For the workers of a soak, which must not outlive it.
  const tied = new Option('--tied', 'stop when standard input closes').hideHelp();
  withVerbose(withOutput(withYes(withSettings(withRunLength(add('run [case]'))))))
    .description('run a case under faults and check its history')
    .option('--scenario <name>', 'take the settings of this scenario of the configuration file')
    .option('--plan <file>', 'inject the faults of this plan file')
    .option(
      '--jobs <n>',
      'memory with --target=local: number of servers to search at a time (default: two per core, as far as memory allows)',
    )
    .addOption(tied);
  const soak = withYes(withSoakOptions(add('soak [case]')));
  const merge = soak
    .command('merge <folders...>')
    .description('merge the shards of a soak into one result');
  withSettings(add('plan [case]'))
    .description('print the fault plan of a run without running it')
    .option('--scenario <name>', 'take the settings of this scenario of the configuration file')
    .option('--plan <file>', 'validate this plan file and print it')
    .option('--json', 'print JSON instead of YAML');
  withReportOptions(add('report [run] [other]'));
  withOutput(withOtherTarget(withOut(add('replay [run]'))))
    .description('repeat a run, and compare its trace, history and verdict')
    .option('--expect-fixed', 'for the findings of real servers: exit with 0 if none recurs')
    .addOption(
      new Option('--bisect <sought>', 'for git bisect run: judge one finding, or exit with 125')
        .choices(BISECTIONS)
        .conflicts('expectFixed'),
    )
    .addOption(tied);
  withOtherTarget(withShrinkOptions(add('shrink [run]')));
  withOut(withCheckOptions(add('check <files...>')));
  withReproduceOptions(add('reproduce <issue>'));
  withInitOptions(add('init'));
  withOut(add('list [kind]'), '"out" and "target"')
    .description('list names, with one line about each')
    .option('--target <where>', 'with nemeses: say which of them run on these servers');
  withWorkerOptions(add('worker'));
  add('completion <shell>').description('print a completion script for bash, zsh or fish');
  for (const { name } of EXTENSION_COMMANDS) {
    const command = add(name);
    loaded.get(name)?.declareCommand(command);
  }
  program.commands.forEach(beStrict);
  withHelp(program, isFullHelp, loaded);
  for (const command of [...program.commands, merge]) {
    const given = () => [...command.processedArgs, command.optsWithGlobals(), program] as never[];
    command.action(async () => void (await act(command.name(), ...given())));
  }
  return program;
}

/**
 * Makes a command refuse mistakes that commander accepts silently: an empty value, most often from
 * an unset shell variable, and a repeated flag. The values of a repeated list flag accumulate.
 */
function beStrict(command: Command): void {
  const given = new Map<string, string>();
  for (const option of command.options) {
    const flag = `--${option.name()}`;
    const accumulates = option.flags.includes(',…');
    if (accumulates)
      option.argParser((value, earlier) => (earlier ? `${earlier},${value}` : value));
    command.on(`option:${option.name()}`, (value: string | undefined) => {
      const takesValue = typeof value === 'string';
      if (takesValue && splitList(value).length === 0 && option.defaultValue !== '') {
        throw new UsageError(`${flag}: the value is empty; is a shell variable not set?`);
      }
      const earlier = given.get(option.attributeName());
      if (earlier !== undefined && earlier !== flag) {
        throw new UsageError(`${flag} and ${earlier} exclude each other: leave one out`);
      }
      if (earlier !== undefined && takesValue && !accumulates) {
        throw new UsageError(`${flag}: given twice; give it once`);
      }
      given.set(option.attributeName(), flag);
    });
  }
  command.hook('preAction', () => {
    if (!command.args.includes('')) return;
    throw new UsageError(`${command.name()}: an argument is empty; is a shell variable not set?`);
  });
}
