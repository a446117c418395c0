import { CommanderError } from 'commander';
import { UsageError } from '../base/usage-error.ts';
import { printable } from '../reports/terminal/printable.ts';
import { Interrupted } from '../runner/phases/interrupted.ts';
import { unreadConfigWarnings } from '../runner/request/config-file.ts';
import { warn } from '../runner/run/warn.ts';
import { EXIT } from '../runner/store/exit-code.ts';
import { StoreError } from '../runner/store/store-error.ts';
import { EXTENSION_COMMANDS, loadOptions } from './extension-commands.ts';
import type { Action } from './extension-points.ts';
import { readArguments } from './flags/arguments.ts';
import { equivalentsOf } from './flags/equivalents.ts';
import { withoutOptionValue } from './flags/passwords.ts';
import { pasteable } from './flags/pasteable.ts';
import { intendedBy, withOrigin } from './flags/usage-hints.ts';
import { HELP_ALL, pageOf } from './help/help.ts';
import { planCommand } from './plan/plan-command.ts';
import { buildProgram } from './program.ts';
import { replayCommand } from './replay/replay-command.ts';
import { addNightNote } from './report/nights/night-notes.ts';
import { runCommand } from './run/run-command.ts';
import { isSupervised } from './run/supervised-run.ts';
import { print } from './shared/output.ts';

/**
 * Arguments → a command → an exit code. The simulator and the modules of most commands are loaded
 * only when they run, so that help and usage errors appear at once.
 */
const ACTIONS: Readonly<Record<string, () => Promise<Action>>> = {
  run: async () => runCommand,
  plan: async () => planCommand,
  report: async () => (await import('./report/report-command.ts')).reportCommand,
  replay: async () => replayCommand,
  soak: async () => (await import('./soak/soak-command.ts')).soakCommand,
  merge: async () => (await import('./soak/report-soak.ts')).mergeCommand,
  shrink: async () => (await import('./shrink/shrink-command.ts')).shrinkCommand,
  check: async () => (await import('./check/check-command.ts')).checkCommand,
  reproduce: async () => (await import('./reproduce/reproduce-command.ts')).reproduceCommand,
  worker: async () => (await import('./worker/worker-command.ts')).workerCommand,
  init: async () => (await import('./init/init-command.ts')).initCommand,
  list: async () => (await import('./list/list-command.ts')).listCommand,
  completion: async () => (await import('./completion/completion-command.ts')).completionCommand,
  ...Object.fromEntries(EXTENSION_COMMANDS.map(({ name, action }) => [name, action])),
};

/** Runs a command line. Resolves with the exit code; errors are printed. */
export async function commandLine(given: readonly string[]): Promise<number> {
  let exitCode: number = EXIT.valid;
  try {
    const { args, ignored, notes } = readArguments(given);
    // A completion script lists the flags of every command.
    const needed = EXTENSION_COMMANDS.filter(({ name }) =>
      [name, 'completion'].includes(args[0] ?? ''),
    );
    const loaded = await loadOptions(needed);
    const act = async (command: string, ...rest: never[]): Promise<void> => {
      const { ignoresConfig } = pageOf(command, loaded);
      if (!ignoresConfig && readsDefaultConfig(rest.at(-2) ?? {}))
        unreadConfigWarnings().forEach(warn);
      const action = (await ACTIONS[command]?.()) as Action;
      exitCode = await action(...rest).catch(async (error: unknown) => {
        throw await withOrigin(error, command, rest.at(-2) ?? {});
      });
    };
    const program = buildProgram(act, given.includes(HELP_ALL), loaded);
    if (given.length === 0) {
      program.outputHelp();
      return EXIT.usage;
    }
    if (ignored.length > 0) warn(`ignored, because they have no effect here: ${ignored.join(' ')}`);
    for (const line of [...notes, ...equivalentsOf(given, ignored)]) warn(pasteable(line));
    // An unknown command is parsed alone: with `--help`, the error would be missed.
    const known = program.commands.some((command) => command.name() === args[0]);
    await program.parseAsync(known ? args : args.slice(0, 1), { from: 'user' });
    return exitCode;
  } catch (error) {
    const isSoakOfNight = given[0] === 'soak' && given.includes('--night');
    if (isSoakOfNight && error instanceof Error)
      addNightNote({ kind: 'error', text: withoutOptionValue(error.message, given) });
    return reportError(error, given);
  }
}

/** False in a child process, because its parent has already warned. */
function readsDefaultConfig(flags: { config?: unknown; tied?: true }): boolean {
  const hasParent = flags.tied === true || isSupervised();
  return flags.config === undefined && !hasParent;
}

/** Prints an error, with a stack only if it is internal, and returns its exit code. */
function reportError(error: unknown, given: readonly string[]): number {
  if (error instanceof CommanderError) {
    // Help and version arrive as errors too, with code 0.
    if (error.exitCode === 0) return EXIT.valid;
    const [problem = '', ...advice] = error.message.replace(/^error: /, '').split('\n');
    const intended = intendedBy(error, given);
    const line = [problem, ...(intended ? [`(Did you mean ${intended}?)`] : advice)].join(' ');
    if (error.code !== 'commander.help') warn(pasteable(withoutOptionValue(line, given)));
    return EXIT.usage;
  }
  if (error instanceof UsageError || error instanceof StoreError) {
    print(`${printable(pasteable(error.message)).replace(/^/gm, 'wavetank: ')}\n`, process.stderr);
    return error instanceof UsageError ? EXIT.usage : EXIT.crashed;
  }
  if (error instanceof Interrupted) {
    warn(error.message);
    return EXIT.unknown;
  }
  const details = error instanceof Error ? (error.stack ?? error.message) : String(error);
  warn(`internal error; please report it\n${printable(details)}`);
  return EXIT.crashed;
}
