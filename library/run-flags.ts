import type { SETTINGS } from '../runner/settings/settings.ts';

type Table = typeof SETTINGS;

type CamelCased<Flag extends string> = Flag extends `${infer Head}-${infer Tail}`
  ? `${Head}${Capitalize<CamelCased<Tail>>}`
  : Flag;

/**
 * Settings of `wavetank run`, with the same values as their flags. The package's type declarations
 * list each with its help text (`write-types.ts`).
 */
export type RunFlags = {
  readonly [Name in keyof Table as CamelCased<
    Table[Name]['flag']
  >]?: Table[Name]['many'] extends true ? string | readonly string[] : string | number;
};
