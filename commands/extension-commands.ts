import { EXTENSIONS } from '../extensions.ts';
import type { CommandOptions, ExtensionCommand } from './extension-points.ts';

export const EXTENSION_COMMANDS: readonly ExtensionCommand[] = Object.values(EXTENSIONS).flatMap(
  ({ commands = [] }) => commands,
);

/** The options of commands of extensions, by the name of the command. */
export type LoadedOptions = ReadonlyMap<string, CommandOptions>;

export async function loadOptions(commands: readonly ExtensionCommand[]): Promise<LoadedOptions> {
  const loading = commands.map(async ({ name, options }) => [name, await options()] as const);
  return new Map(await Promise.all(loading));
}
