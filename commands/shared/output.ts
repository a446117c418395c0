import { fitLines } from '../../reports/terminal/fit-lines.ts';
import type { TextOptions } from '../../reports/terminal/terminal.ts';
import { RESULT_COLUMNS } from '../../reports/text/row-lines.ts';
import type { OutputFlags } from '../../runner/request/common-flags.ts';
import { documented } from '../../runner/store/json-fields.ts';
import { pasteable } from '../flags/pasteable.ts';

/** Returns a function that prints progress to standard error, except with `--quiet`. */
export function sayFor({ quiet }: OutputFlags): (text: string) => void {
  return (text) => void (quiet !== true && print(`${text}\n`, process.stderr));
}

/** Prints a result as JSON, or as text whose commands can be pasted into this shell. */
export function printResult(
  { json, verbose }: OutputFlags,
  result: object,
  render: (options: TextOptions) => string,
): void {
  if (json) printJson(result);
  else print(pasteable(render({ ...terminal(), verbose: verbose === true })));
}

export function printJson(result: object): void {
  process.stdout.write(`${JSON.stringify(documented(result))}\n`);
}

/** Prints text for a person, so that a terminal breaks no word of it. */
export function print(text: string, stream: NodeJS.WriteStream = process.stdout): void {
  stream.write(fitLines(text, stream));
}

/** The colours and the width of standard output. A pipe, such as the log of CI, has a width too. */
export function terminal(): TextOptions {
  const { COLUMNS } = process.env;
  const given = [process.stdout.columns, Number(COLUMNS)].find((one) => one > 0);
  const colour = process.stdout.isTTY === true && !('NO_COLOR' in process.env);
  return { colour, columns: given ?? RESULT_COLUMNS };
}
