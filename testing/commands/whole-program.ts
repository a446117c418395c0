import type { Command } from 'commander';
import { EXTENSION_COMMANDS, loadOptions } from '../../commands/extension-commands.ts';
import { buildProgram } from '../../commands/program.ts';

export const ALL_OPTIONS = await loadOptions(EXTENSION_COMMANDS);

/** The parser with the flags of every extension, which the program loads only on demand. */
export function wholeProgram(act: Parameters<typeof buildProgram>[0], isFullHelp = false): Command {
  return buildProgram(act, isFullHelp, ALL_OPTIONS);
}
