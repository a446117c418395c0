import type { TextOptions } from '../../reports/terminal/terminal.ts';
import type { OutputFlags } from '../../runner/request/common-flags.ts';
import { pasteable } from '../flags/pasteable.ts';

/** Returns a function that prints progress to standard error, except with `--quiet`. */
export function sayFor({ quiet }: OutputFlags): (text: string) => void {
  return (text) => void (quiet !== true && process.stderr.write(`${text}\n`));
}

/** Prints a result as JSON, or as text whose commands can be pasted into this shell. */
export function printResult(
  { json, verbose }: OutputFlags,
  result: unknown,
  render: (options: TextOptions) => string,
): void {
  const text = json
    ? `${JSON.stringify(result)}\n`
    : pasteable(render({ ...terminal(), verbose: verbose === true }));
  process.stdout.write(text);
}

/** The colours and the width of standard output. */
export function terminal(): TextOptions {
  const { columns } = process.stdout;
  const colour = process.stdout.isTTY === true && !('NO_COLOR' in process.env);
  return { colour, ...(columns > 0 && { columns }) };
}
