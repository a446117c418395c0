import { fitLines } from '../../reports/terminal/fit-lines.ts';

/** Prints a warning to standard error, even with `--quiet`. */
export function warn(text: string): void {
  process.stderr.write(fitLines(`wavetank: ${text}\n`, process.stderr));
}
