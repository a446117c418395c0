import type { RawFlags } from '../flags/parse-flags.ts';
import { pasteable } from '../flags/pasteable.ts';

export const DEFAULT_CASE = 'ledger';

export interface OutputFlags {
  readonly json?: true;
  readonly quiet?: true;
  /** End as if interrupted when standard input is closed: for the workers of a soak. */
  readonly tied?: true;
}

/** Flags of `run` and `plan`: the settings, raw, and a few more. */
export type RunFlags = RawFlags &
  OutputFlags & {
    /** `false`: no file is read, not even the one that lies here. */
    readonly config?: string | false;
    readonly plan?: string;
  };

/** Tells people of progress, unless the command is to be quiet. */
export function sayFor({ quiet }: OutputFlags): (text: string) => void {
  return (text) => void (quiet !== true && process.stderr.write(`${text}\n`));
}

/** Prints a result: as one JSON object, or in words, with commands that can be pasted here. */
export function printResult(
  { json }: OutputFlags,
  result: unknown,
  inWords: (look: { readonly colour: boolean }) => string,
): void {
  const text = json ? `${JSON.stringify(result)}\n` : pasteable(inWords({ colour: hasColour() }));
  process.stdout.write(text);
}

/** Whether standard output is a terminal whose owner likes colours. */
export function hasColour(): boolean {
  return process.stdout.isTTY === true && !('NO_COLOR' in process.env);
}

/** Tells people of trouble, however quiet the command is to be. */
export function warn(text: string): void {
  process.stderr.write(`wavetank: ${text}\n`);
}
