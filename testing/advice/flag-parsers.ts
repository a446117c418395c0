import { importFromExtensions } from '../../tools/build/extension-builds.ts';

/** By the name of a command. Each throws a `UsageError` for a value that the command refuses. */
export type FlagParsers = Readonly<Record<string, (flags: unknown) => void>>;

const modules = await importFromExtensions<{ readonly FLAG_PARSERS: FlagParsers }>(
  'testing/flag-parsers.ts',
);

/** The parsers of the commands of extensions whose flags are not the settings of a run. */
export const FLAG_PARSERS: FlagParsers = Object.assign(
  {},
  ...modules.map((module) => module.FLAG_PARSERS),
);
